// The macros with which the generated programs check the fields of structs and variants.

fn type_of<T: ?Sized>(_: &T) -> std::marker::PhantomData<T> {
    std::marker::PhantomData
}

/// The structs or variants have these fields, and may have more.
macro_rules! open {
    ($value:ident, $($shape:path { $($field:tt: $type:ty),* }),*) => {$(
        if let $shape { .. } = $value {}
        $(if let $shape { $field: field, .. } = $value {
            let _: std::marker::PhantomData<$type> = type_of(field);
        })*
    )*};
}

/// They have exactly these fields, so a literal or a pattern without `..` still compiles.
macro_rules! closed {
    ($value:ident, $($shape:path { $($field:tt: $type:ty),* }),*) => {
        open!($value, $($shape { $($field: $type),* }),*);
        $(if let $shape { $($field: _),* } = $value {})*
    };
}
