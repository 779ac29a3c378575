namespace Swarm.Protocol;

/// <summary>
/// A direct-mapped cache of values parsed from strings, so that a hundred thousand activities share their plugin name,
/// option keys and folders. Its size is fixed and a collision evicts, so no input can make it grow.
/// </summary>
/// <param name="make">Creates the value for a string. Its exceptions propagate.</param>
internal sealed class InternCache<T>(Func<string, T> make)
{
    private const int Slots = 1024;
    private const int MaxTextLength = 128;

    private readonly (string? Text, T Value)[] _slots = new (string?, T)[Slots];

    /// <summary>The cached or newly created value for a string.</summary>
    internal T Get(string text)
    {
        if (text.Length > MaxTextLength)
        {
            return make(text);
        }

        ref (string? Text, T Value) slot = ref _slots[string.GetHashCode(text) & (Slots - 1)];
        if (slot.Text != text)
        {
            slot = (text, make(text));
        }

        return slot.Value;
    }
}
