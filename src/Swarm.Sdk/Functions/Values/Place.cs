namespace Swarm.Sdk.Functions.Values;

/// <summary>Where a part of a value has been written.</summary>
/// <param name="Value">The whole value.</param>
/// <param name="Parent">The place of the object or collection that holds it; null for the value itself.</param>
/// <param name="Position">Its position among the fields or items there.</param>
/// <param name="IsFixed">Whether a path of positions cannot lead to it, as in a set.</param>
internal sealed record Place(WrittenValue Value, Place? Parent, int Position, bool IsFixed)
{
    /// <summary>The shape in which it arrives.</summary>
    internal required Shape Shape { get; init; }

    /// <summary>How many objects were written before it.</summary>
    internal int Ordinal { get; set; }

    /// <summary>Whether its parts are still being written.</summary>
    internal bool IsOpen { get; set; }

    /// <summary>This place and those around it, from the inside to the outside.</summary>
    internal IEnumerable<Place> Outwards()
    {
        for (Place? place = this; place is not null; place = place.Parent)
        {
            yield return place;
        }
    }
}
