using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Copies a workspace to a worker, which can ask only for the entries that it has been told of.</summary>
internal sealed class InputSender(ProgramSetup setup, RunLink link, DataFabric fabric)
{
    // A batch costs two round trips, so it grows beyond the minimum while its files and its message are small.
    private const int MinEntries = 1000;
    private const int MaxEntries = 4000;
    private const int FullContentBytes = 64 << 20;
    private const int FullMessageBytes = 512 << 10;
    private const int WriteBits = 0x92;

    private readonly Workspace _workspace = setup.Workspace;
    private readonly HashSet<string> _sent = [];

    /// <summary>Sends the entries that are new since the last call.</summary>
    /// <exception cref="SwarmException">The worker has failed.</exception>
    internal async Task SendAsync(CancellationToken cancellationToken)
    {
        // A restored checkpoint or a finished job may have replaced an input.
        Dictionary<string, Digest?> known = setup.Files.Where(file => !file.IsDirectory && !IsRestored(file.Target))
            .ToDictionary(file => _workspace.PathOf(file.Target), file => file.Digest);
        if (setup.PulledImage is { Paths: [var archive] } image)
        {
            known[archive] = image.Digest;
        }

        foreach ((Entry Entry, string Source)[] batch in InBatches(List().Where(one => _sent.Add(one.Entry.Path))))
        {
            foreach ((Entry entry, string source) in batch.Where(one => one.Entry.Kind == Entry.Types.Kind.File))
            {
                string path = $"{_workspace.Root}/{entry.Path}";
                entry.Digest = ModelCodec.Encode(known.GetValueOrDefault(path) ?? (IsMounted(path)
                    ? await fabric.Outside.DescribeAsync(source, cancellationToken)
                    : await FileHasher.HashAsync(source, cancellationToken)).Digest);
            }

            await link.CallAsync(call => SendAsync(call, batch, cancellationToken), cancellationToken);
        }
    }

    private static IEnumerable<(Entry, string)[]> InBatches(IEnumerable<(Entry, string)> entries)
    {
        (Entry Entry, string Source)[] batch = [];
        foreach ((Entry, string)[] next in entries.Chunk(MinEntries))
        {
            (Entry Entry, string Source)[] both = [.. batch, .. next];
            bool isFull = both.Length > MaxEntries || both.Sum(one => one.Entry.SizeBytes) > FullContentBytes
                || both.Sum(one => one.Entry.CalculateSize()) > FullMessageBytes;
            if (isFull && batch.Length > 0)
            {
                yield return batch;
            }

            batch = isFull ? next : both;
        }

        if (batch.Length > 0)
        {
            yield return batch;
        }
    }

    private async Task SendAsync(
        AttemptCall call, (Entry Entry, string Source)[] batch, CancellationToken cancellationToken)
    {
        Order question = new() { Entries = new() { All = { batch.Select(one => new Piece { Entry = one.Entry }) } } };
        TreeSender tree = new(content => call.SendAsync(new Order { Content = content }));
        HashSet<int> asked = [];
        try
        {
            while ((await call.AskAsync(question, cancellationToken)).Missing is { Indexes.Count: > 0 } missing)
            {
                long offset = missing.Offset;
                foreach (int index in missing.Indexes)
                {
                    await ((uint)index < batch.Length && batch[index].Entry.Digest is not null && asked.Add(index)
                        && offset >= 0 && offset <= batch[index].Entry.SizeBytes
                        ? tree.AddAsync(batch[index].Entry, batch[index].Source, offset, cancellationToken)
                        : throw new SwarmException(ErrorCode.JobLost, "it asked for a file that it may not have"));
                    offset = 0;
                }

                await tree.FlushAsync();
                question = new Order { Settle = true };
            }
        }
        catch (SwarmException corrupt) when (corrupt.Code == ErrorCode.ChecksumMismatch)
        {
            // Otherwise the next attempt would send the same damaged file.
            Array.ForEach(
                [.. asked.Select(index => ModelCodec.Decode(batch[index].Entry.Digest))], fabric.Store.Verify);
            throw;
        }
    }

    private bool IsRestored(string input) => EngineProjects.ContinuesJobs(_workspace.Order.Spec)
        ? !setup.Layout.IsInput(_workspace.PathOf(input))
        : _workspace.Order is { Checkpoint: not null, Spec.Checkpoint: { } policy }
            && policy.Paths.Select(_workspace.Locate)
                .Any(at => RefPath.IsWithin(_workspace.PathOf(input), Path.Combine(at.Folder, at.Below)));

    private bool IsMounted(string path) =>
        setup.Layout.Mounts.Any(mount => mount.Source != mount.Target && RefPath.IsWithin(path, mount.Target));

    private IEnumerable<(Entry Entry, string Source)> List()
    {
        // The plugin runs at the agent, so its journal stays here.
        string? journal = PluginTraits.ResumesElements(_workspace.Order.Spec)
            ? _workspace.PathOf(ActivityContext.ElementsFile) : null;
        foreach (InputMount part in setup.Layout.Mounts.Where(mount => mount.Source != mount.Target)
            .Prepend(new InputMount(_workspace.Root, _workspace.Root)))
        {
            string top = FileCalls.RealPath(part.Source) ?? throw new IOException($"'{part.Source}' has gone");
            bool isMount = part.Source != part.Target;
            foreach ((string source, FileStat facts) in TreeSender.Walk(top).Skip(isMount ? 0 : 1))
            {
                string path = part.Target + source[top.Length..];
                if (path != journal && (isMount || !IsMounted(path)))
                {
                    Entry entry = TreeSender.Describe(path[(_workspace.Root.Length + 1)..], source, facts);
                    entry.Mode &= isMount ? ~WriteBits : ~0;
                    yield return (entry, source);
                }
            }
        }
    }
}
