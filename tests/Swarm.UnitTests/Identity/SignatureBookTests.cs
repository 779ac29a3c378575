using Swarm.Agent.Security.Signing;
using Swarm.Core.Verification;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Identity;

/// <summary>A valid signature is verified once for all callers, and an invalid one is never cached.</summary>
public sealed class SignatureBookTests
{
    [Fact]
    public async Task A_signature_that_many_ask_for_at_once_is_checked_once()
    {
        using AgentKey key = AgentKey.New();
        Digest statement = Digest.Of([1]);
        SignatureClaim claim = new(key.PublicKey, statement, key.Sign(statement));
        CachingVerifier book = new();
        using Barrier together = new(8);

        bool[] held = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Factory.StartNew(
            () =>
            {
                together.SignalAndWait();
                return book.Verify(claim);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        Assert.All(held, Assert.True);
        Assert.Equal(1, book.Checks);
    }

    [Fact]
    public void What_does_not_hold_is_checked_each_time_and_what_was_signed_here_never()
    {
        using AgentKey key = AgentKey.New();
        Digest statement = Digest.Of([1]);
        SignatureClaim wrong = new(key.PublicKey, Digest.Of([2]), key.Sign(statement));
        SignatureClaim own = new(key.PublicKey, statement, key.Sign(statement));
        CachingVerifier book = new();
        book.Add(own);

        Assert.False(book.Verify(wrong));
        Assert.False(book.Verify(wrong));
        Assert.True(book.Verify(own));
        Assert.Equal(2, book.Checks);
    }
}
