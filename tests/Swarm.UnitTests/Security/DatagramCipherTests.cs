using System.Security.Cryptography;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Security.Tls;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A sealed datagram is accepted once, in any order, and never if it was altered.</summary>
public sealed class DatagramCipherTests : IDisposable
{
    private readonly DatagramCipher _from;
    private readonly DatagramCipher _to;

    public DatagramCipherTests()
    {
        byte[] key = RandomNumberGenerator.GetBytes(DatagramCipher.KeyBytes);
        (_from, _to) = (new DatagramCipher(key), new DatagramCipher(key));
    }

    public void Dispose()
    {
        _from.Dispose();
        _to.Dispose();
    }

    [Fact]
    public void Each_datagram_is_accepted_once_in_any_order() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Shuffle(Enumerable.Range(0, 60)).ToArbitrary(),
        order =>
        {
            byte[][] sent = [.. order.Select(i => _from.Seal([(byte)i]))];

            Assert.All(order, i => Assert.Equal([(byte)order[i]], _to.Open(sent[i])!));
            Assert.All(sent, again => Assert.Null(_to.Open(again)));
        }));

    [Fact]
    public void A_flipped_bit_is_rejected_and_the_original_is_still_accepted()
    {
        byte[] sealed1 = _from.Seal([1, 2, 3]);
        for (int bit = 0; bit < 8 * sealed1.Length; bit++)
        {
            byte[] changed = [.. sealed1];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Null(_to.Open(changed));
        }

        Assert.Null(_to.Open(sealed1.AsSpan(0, 20)));
        Assert.Equal([1, 2, 3], _to.Open(sealed1)!);
    }

    [Fact]
    public void A_datagram_older_than_the_replay_window_is_rejected()
    {
        byte[] old = _from.Seal([0]);
        for (int i = 0; i < 64; i++)
        {
            Assert.NotNull(_to.Open(_from.Seal([1])));
        }

        Assert.Null(_to.Open(old));
    }
}
