namespace Swarm.Sdk.Functions.Values;

/// <summary>Remembers the objects in the values of one call or result, to find those that occur again.</summary>
/// <param name="earlier">The values that the receiver reads before these; null for none.</param>
internal sealed class AliasFinder(AliasFinder? earlier = null)
{
    private Dictionary<object, Place>? _seen;
    private int _values = earlier?._values ?? 0;

    /// <summary>How many objects have been written, with their copies. The reader counts alike.</summary>
    internal int Written { get; set; } = earlier?.Written ?? 0;

    /// <summary>How many different objects have been written.</summary>
    internal int Distinct => (_seen?.Count ?? 0) + (earlier?.Distinct ?? 0);

    /// <summary>Where an object has been written; null if it has not.</summary>
    internal Place? Find(object value) => _seen?.GetValueOrDefault(value) ?? earlier?.Find(value);

    internal void Add(object value, Place place) => (_seen ??= new(ReferenceEqualityComparer.Instance))[value] = place;

    /// <summary>Gives a value of a call, which has been written, its number in the paths of aliases.</summary>
    internal void Number(WrittenValue value) =>
        value.Number = ValueContracts.MayHaveIdentity(value.Type) ? _values++ : 0;
}
