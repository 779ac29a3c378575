using Google.Protobuf;

namespace Swarm.Agent.Wire;

/// <summary>
/// Validates values from the wire, and throws a <see cref="FormatException"/> that names the invalid one.
/// </summary>
internal static class WireCheck
{
    private const int SignatureBytes = 64;

    /// <summary>Requires a field to be present.</summary>
    internal static T Required<T>(T? part, string what)
        where T : class => part ?? throw new FormatException($"{what} is missing");

    /// <summary>Requires a signature to be empty or 64 bytes long.</summary>
    internal static ReadOnlyMemory<byte> Signature(ByteString wire) =>
        wire.Length is 0 or SignatureBytes
            ? wire.Memory
            : throw new FormatException($"a signature has {wire.Length} bytes, not {SignatureBytes}");

    internal static long NonNegative(long number, string what) =>
        number >= 0 ? number : throw new FormatException($"{what} is {number}");

    internal static int NonNegative(int number, string what) =>
        number >= 0 ? number : throw new FormatException($"{what} is {number}");

    /// <summary>Requires an attempt number of at least 1.</summary>
    internal static Attempt Attempt(int number) =>
        number >= 1 ? new Attempt(number) : throw new FormatException($"an attempt is {number}");

    /// <summary>Requires the columns of a table to have the same length.</summary>
    internal static void Columns(int rows, params ReadOnlySpan<int> others)
    {
        foreach (int other in others)
        {
            if (other != rows)
            {
                throw new FormatException($"a column has {other} entries instead of {rows}");
            }
        }
    }
}
