using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Concurrent access to the store of issued certificates.</summary>
public sealed class IssuanceStoreTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-desk-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>When a swarm starts, all its agents enrol at once on busy hosts.</summary>
    [Fact]
    public async Task Waiters_in_the_same_process_never_time_out()
    {
        FastClock time = new();
        IssuanceStore store = new(_folder, time);
        IssuedCertificate[] all =
        [
            .. Enumerable.Range(0, 200).Select(i => new IssuedCertificate(
                $"{i}", PrincipalKind.Agent, $"a{i}", "key", time.GetUtcNow(), DateTimeOffset.MaxValue)),
        ];

        await Parallel.ForEachAsync(
            all, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (one, ct) => await store.AddAsync(one, ct));

        Assert.Equal(all.Length, store.ReadCertificates().Count);
    }

    /// <summary>A clock that advances one second on every read.</summary>
    private sealed class FastClock : TimeProvider
    {
        private long _reads;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Interlocked.Increment(ref _reads);
    }
}
