using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>The position of one decision. A bucket's slot numbers restart in each epoch.</summary>
/// <param name="Epoch">The epoch of the view whose committee decides.</param>
/// <param name="Bucket">The bucket of activities.</param>
/// <param name="Number">The number within the bucket and epoch, from 0.</param>
public readonly record struct Slot(long Epoch, int Bucket, long Number)
{
    /// <summary>The slot after this one.</summary>
    public Slot Next => this with { Number = Number + 1 };

    /// <summary>Whether the next slot has another first proposer, if proposers rotate.</summary>
    internal bool EndsTerm => (Number + 1) % Committee.TermSlots == 0;

    /// <inheritdoc/>
    public override string ToString() => $"{Epoch}.{Bucket}.{Number}";
}
