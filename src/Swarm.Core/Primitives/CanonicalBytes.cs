using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Swarm.Core.Primitives;

/// <summary>
/// The canonical encoding of values that are voted on, so that all members compute the same digest regardless of the
/// wire format.
/// </summary>
internal sealed class CanonicalBytes
{
    private readonly ArrayBufferWriter<byte> _bytes = new(256);

    internal CanonicalBytes(string purpose) => Add(purpose);

    internal CanonicalBytes Add(long number)
    {
        BinaryPrimitives.WriteInt64BigEndian(_bytes.GetSpan(sizeof(long)), number);
        _bytes.Advance(sizeof(long));
        return this;
    }

    internal CanonicalBytes Add(string text)
    {
        int length = Encoding.UTF8.GetByteCount(text);
        Add(length);
        Encoding.UTF8.GetBytes(text, _bytes.GetSpan(length));
        _bytes.Advance(length);
        return this;
    }

    internal CanonicalBytes Add(Digest digest)
    {
        digest.CopyTo(_bytes.GetSpan(Model.Digest.SizeBytes));
        _bytes.Advance(Model.Digest.SizeBytes);
        return this;
    }

    internal CanonicalBytes Add(MemberKey key) => Add(key.Agent.Text).Add((long)key.Incarnation.Sequence);

    internal CanonicalBytes Add(PublicKey key)
    {
        key.Bytes.CopyTo(_bytes.GetSpan(PublicKey.SizeBytes));
        _bytes.Advance(PublicKey.SizeBytes);
        return this;
    }

    internal Digest Digest() => Model.Digest.Of(_bytes.WrittenSpan);

    internal CanonicalBytes Add(IReadOnlyList<string> texts)
    {
        Add(texts.Count);
        foreach (string text in texts)
        {
            Add(text);
        }

        return this;
    }
}
