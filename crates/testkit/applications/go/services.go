package main

import (
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
	"github.com/nats-io/nkeys"
)

func service() {
	echo := micro.HandlerFunc(func(request micro.Request) { check(request.Respond(request.Data())) })
	for _, site := range []string{"APP_URL", "GATEWAY_URL"} {
		nc := connect(site)
		must(micro.AddService(nc, micro.Config{
			Name: "prices", Version: "1.0.0",
			Endpoint: &micro.EndpointConfig{Subject: "prices.get", Handler: echo},
		}))
		check(nc.Flush())
	}
	nc, done := connect("APP_URL"), activity("service")
	every(time.Second, func(int) {
		must(nc.Request("prices.get", payload, 5*time.Second))
		done()
	})
}

// An auth callout admits the user "guest" for 70 seconds at a time. The library logs in again by itself.
func expiringLogins() {
	issuer := must(nkeys.FromSeed([]byte(setting("ISSUER_SEED"))))
	callout := connect("AUTH_URL")
	must(callout.Subscribe("$SYS.REQ.USER.AUTH", func(msg *nats.Msg) {
		request := must(jwt.DecodeAuthorizationRequestClaims(string(msg.Data)))
		response := jwt.NewAuthorizationResponseClaims(request.UserNkey)
		response.Audience = request.Server.ID
		if request.ConnectOptions.Username == "guest" {
			user := jwt.NewUserClaims(request.UserNkey)
			user.Name, user.Audience = "guest", "APP"
			user.Expires = time.Now().Add(70 * time.Second).Unix()
			response.Jwt = must(user.Encode(issuer))
		} else {
			response.Error = "unknown user"
		}
		check(msg.Respond([]byte(must(response.Encode(issuer)))))
	}))
	check(callout.Flush())

	renewed := activity("expiring logins")
	for range 3 {
		guest := must(nats.Connect(setting("SERVER_URL"), nats.UserInfo("guest", "guest"),
			nats.ReconnectHandler(func(*nats.Conn) { renewed() }),
			nats.ClosedHandler(func(nc *nats.Conn) { panic(nc.LastError()) })))
		must(guest.Subscribe("orders.new", func(*nats.Msg) {}))
	}
}
