using System.Text;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>A ring buffer of the last bytes of an output. It grows on demand up to the limit.</summary>
internal sealed class TailBuffer(int limitBytes)
{
    private byte[] _ring = [];
    private long _total;

    internal void Add(ReadOnlySpan<byte> bytes)
    {
        Grow(bytes.Length);
        ReadOnlySpan<byte> rest = bytes.Length > _ring.Length ? bytes[^_ring.Length..] : bytes;
        _total += bytes.Length - rest.Length;
        while (!rest.IsEmpty)
        {
            int at = (int)(_total % _ring.Length);
            int part = Math.Min(rest.Length, _ring.Length - at);
            rest[..part].CopyTo(_ring.AsSpan(at));
            rest = rest[part..];
            _total += part;
        }
    }

    /// <summary>The buffered bytes as text, with invalid UTF-8 replaced.</summary>
    public override string ToString()
    {
        if (_total <= _ring.Length)
        {
            return Encoding.UTF8.GetString(_ring.AsSpan(0, (int)_total));
        }

        int start = (int)(_total % _ring.Length);
        return Encoding.UTF8.GetString([.. _ring.AsSpan(start), .. _ring.AsSpan(0, start)]);
    }

    private void Grow(int more)
    {
        long wanted = _total + more;
        if (wanted > _ring.Length && _ring.Length < limitBytes)
        {
            // Below the limit nothing has wrapped yet, so the bytes stay where they are.
            Array.Resize(ref _ring, (int)Math.Min(limitBytes, Math.Max(wanted, _ring.Length * 2L)));
        }
    }
}
