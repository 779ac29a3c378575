using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Staging;

/// <summary>An in-memory network of sites, with fault injection.</summary>
internal sealed class TestNet : IBlobSource, IAsyncDisposable
{
    private int _smallBatches;

    internal ConcurrentDictionary<AgentId, TestSite> Sites { get; } = new();

    internal TestBlobStore Pool { get; } = new();

    internal List<IActivityPlugin> Plugins { get; } = [];

    /// <summary>Paths hidden from sandboxes, in addition to the user's home.</summary>
    internal List<string> HiddenPaths { get; } = [];

    /// <summary>Environment variables for plugins, in addition to the host's.</summary>
    internal Dictionary<string, string> Variables { get; } = [];

    /// <summary>The clock for program time limits.</summary>
    internal TimeProvider ProgramTime { get; set; } = TimeProvider.System;

    /// <summary>Whether inputs above 64 KiB are too large to copy, and root shares them as any user does.</summary>
    internal bool SharesLargeInputs { get; set; }

    internal SignalSkew? Skew { get; set; }

    /// <summary>The clock of attempts and their plugins.</summary>
    internal TimeProvider RunTime { get; init; } = TimeProvider.System;

    /// <summary>The options of the built-in movers, or null for no movers.</summary>
    internal MoverOptions? Movers { get; init; }

    /// <summary>Additional movers.</summary>
    internal List<IDataMover> ExtraMovers { get; } = [];

    /// <summary>The rules of sites that are added from now on.</summary>
    internal AllowPolicy Allow { get; set; } = AllowPolicy.AllUsers;

    /// <summary>The GPUs of sites that are added from now on.</summary>
    internal GpuPool Gpus { get; set; } = GpuPool.OfHost(0);

    internal HashSet<AgentId> Dead { get; } = [];

    /// <summary>Whether the core never answers lookups.</summary>
    internal bool Silent { get; set; }

    /// <summary>How many of the next streams end halfway.</summary>
    internal int Breaks { get; set; }

    /// <summary>How many of the next streams have a corrupt byte.</summary>
    internal int Flips { get; set; }

    /// <summary>Holders whose streams always start with a corrupt byte.</summary>
    internal HashSet<AgentId> CorruptHolders { get; } = [];

    internal ConcurrentQueue<(AgentId Holder, Digest Digest, long Offset)> Opened { get; } = new();

    /// <summary>The number of batched requests for small blobs.</summary>
    internal int SmallBatches => Volatile.Read(ref _smallBatches);

    internal TaskCompletionSource? Hold { get; set; }

    public async ValueTask DisposeAsync()
    {
        foreach (TestSite site in Sites.Values)
        {
            await site.DisposeAsync();
        }
    }

    internal static TestNet Create(MoverOptions? movers = null) => new() { Movers = movers };

    internal TestSite Add(string name, ExecutionOptions? execution = null, FabricOptions? fabric = null)
    {
        TestSite site = new(this, name, execution, fabric);
        Sites[site.Agent] = site;
        return site;
    }

    public ValueTask<IReadOnlyList<bool>> HoldsAsync(
        AgentId holder, string endpoint, IReadOnlyList<Digest> digests, CancellationToken cancellationToken) =>
        new([.. digests.Select(Sites[holder].Fabric.Holds)]);

    public ValueTask KeepAsync(
        AgentId holder, string endpoint, Digest digest, long sizeBytes, CancellationToken cancellationToken) =>
        Sites[holder].Fabric.StoreReplicaAsync(digest, sizeBytes, cancellationToken);

    public async IAsyncEnumerable<(ReadOnlyMemory<byte> Content, int ModeMask)> OpenSmallAsync(
        DataOffer offer,
        IReadOnlyList<Digest> digests,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _smallBatches);
        foreach (ServedStream content in Sites[offer.Holder].Fabric.ServeSmall(digests))
        {
            int modeMask = content.ModeMask;
            using MemoryStream bytes = new();
            await content.CopyToAsync(bytes, cancellationToken);
            await content.DisposeAsync();
            yield return (bytes.ToArray(), modeMask);
        }
    }

    public async ValueTask<Stream> OpenAsync(
        DataOffer offer, long offsetBytes, long lengthBytes, CancellationToken cancellationToken)
    {
        (AgentId holder, Digest digest) = (offer.Holder, offer.Digest);
        Opened.Enqueue((holder, digest, offsetBytes));
        if (Hold is { } hold)
        {
            await hold.Task.WaitAsync(cancellationToken);
        }

        using Stream content = Sites[holder].Fabric.OpenBlob(digest, offsetBytes)
            ?? throw new SwarmException(ErrorCode.PeerUnreachable, "the holder has it no longer");
        long left = content.Length - content.Position;
        byte[] bytes = new byte[lengthBytes > 0 ? Math.Min(left, lengthBytes) : left];
        await content.ReadExactlyAsync(bytes, cancellationToken);
        if (Breaks > 0)
        {
            Breaks--;
            return new MemoryStream(bytes, 0, bytes.Length / 2);
        }

        if (CorruptHolders.Contains(holder))
        {
            bytes[0] ^= 1;
        }

        if (Flips > 0)
        {
            Flips--;
            bytes[^1] ^= 1;
        }

        return new MemoryStream(bytes);
    }
}
