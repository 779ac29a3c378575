using Swarm.Agent.Security.Signing;
using Swarm.Core.Verification;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A valid signature is verified once for all callers, and an invalid one is never cached.</summary>
public sealed class CachingVerifierTests
{
    [Fact]
    public async Task Concurrent_requests_verify_a_signature_once()
    {
        using AgentKey key = AgentKey.New();
        Digest statement = Digest.Of([1]);
        SignatureClaim claim = new(key.PublicKey, statement, key.Sign(statement));
        CachingVerifier verifier = new();
        using Barrier together = new(8);

        bool[] results = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Factory.StartNew(
            () =>
            {
                together.SignalAndWait();
                return verifier.Verify(claim);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        Assert.All(results, Assert.True);
        Assert.Equal(1, verifier.Checks);
    }

    [Fact]
    public void Invalid_signatures_are_always_checked_and_own_ones_never()
    {
        using AgentKey key = AgentKey.New();
        Digest statement = Digest.Of([1]);
        SignatureClaim wrong = new(key.PublicKey, Digest.Of([2]), key.Sign(statement));
        SignatureClaim own = new(key.PublicKey, statement, key.Sign(statement));
        CachingVerifier verifier = new();
        verifier.Add(own);

        Assert.False(verifier.Verify(wrong));
        Assert.False(verifier.Verify(wrong));
        Assert.True(verifier.Verify(own));
        Assert.Equal(2, verifier.Checks);
    }
}
