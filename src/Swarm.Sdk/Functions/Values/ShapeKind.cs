namespace Swarm.Sdk.Functions.Values;

/// <summary>How the values of a type are sent.</summary>
internal enum ShapeKind
{
    /// <summary>They would not arrive as they are.</summary>
    Refused,

    /// <summary>A <see cref="Values.Scalar"/>, which has no parts.</summary>
    Scalar,

    /// <summary>The path of a file.</summary>
    File,

    /// <summary>The <see cref="Source"/> of a future's value.</summary>
    Future,

    /// <summary>The description of a function.</summary>
    Function,

    /// <summary>Null, or a value of the underlying type.</summary>
    Nullable,

    /// <summary>All fields, and the items of a collection from which the type derives.</summary>
    Object,

    /// <summary>The items of an array or of one of .NET's collections.</summary>
    Collection,
}
