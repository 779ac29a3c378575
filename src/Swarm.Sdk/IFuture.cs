namespace Swarm.Sdk;

/// <summary>A <see cref="Future{T}"/> of this or a derived type, such as any kind of list.</summary>
/// <typeparam name="T">The type of its value.</typeparam>
public interface IFuture<out T>
{
    /// <inheritdoc cref="Future{T}.Value"/>
    T Value { get; }

    internal Future Untyped { get; }
}
