using System.Buffers;
using System.Text;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>Replaces secrets in a stream of bytes, also where one is split between two reads.</summary>
internal sealed class StreamMask
{
    /// <summary>What a secret is replaced by.</summary>
    internal const string Replacement = "***";

    private static readonly byte[] s_replacement = Encoding.UTF8.GetBytes(Replacement);

    private readonly byte[][] _secrets;
    private readonly SearchValues<byte> _firstBytes;
    private byte[] _held = [];

    // How many of the held bytes belong to a secret that has been replaced already.
    private int _hidden;

    /// <param name="secrets">The secrets, none of which is empty.</param>
    internal StreamMask(IEnumerable<string> secrets)
    {
        _secrets = [.. secrets.Select(Encoding.UTF8.GetBytes)];
        _firstBytes = SearchValues.Create([.. _secrets.Select(secret => secret[0])]);
    }

    /// <summary>The masked bytes, except for an end that may be the beginning of a secret.</summary>
    internal ReadOnlySpan<byte> Pass(ReadOnlySpan<byte> bytes) => Mask([.. _held, .. bytes], isLast: false);

    /// <summary>The bytes that were held back.</summary>
    internal ReadOnlySpan<byte> Finish() => Mask(_held, isLast: true);

    private ReadOnlySpan<byte> Mask(scoped ReadOnlySpan<byte> bytes, bool isLast)
    {
        ArrayBufferWriter<byte> masked = new();

        // The bytes before 'done' are written or replaced. Secrets may overlap, so the search goes on inside a match.
        int done = _hidden;
        int at = 0;
        for (; at < bytes.Length; at++)
        {
            int skipped = bytes[at..].IndexOfAny(_firstBytes);
            at = skipped < 0 ? bytes.Length : at + skipped;
            if (skipped < 0 || (!isLast && MayContinue(bytes[at..])))
            {
                break;
            }

            if (MatchLength(bytes[at..]) is > 0 and var length)
            {
                if (at >= done)
                {
                    masked.Write(bytes[done..at]);
                    masked.Write(s_replacement);
                }

                done = Math.Max(done, at + length);
            }
        }

        masked.Write(bytes[Math.Min(done, at)..at]);
        (_held, _hidden) = (bytes[at..].ToArray(), Math.Max(0, done - at));
        return masked.WrittenSpan;
    }

    private bool MayContinue(ReadOnlySpan<byte> rest)
    {
        foreach (byte[] secret in _secrets)
        {
            if (secret.Length > rest.Length && secret.AsSpan().StartsWith(rest))
            {
                return true;
            }
        }

        return false;
    }

    private int MatchLength(ReadOnlySpan<byte> rest)
    {
        int longest = 0;
        foreach (byte[] secret in _secrets)
        {
            longest = rest.StartsWith(secret) ? Math.Max(longest, secret.Length) : longest;
        }

        return longest;
    }
}
