using System.Runtime.CompilerServices;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.History;

/// <summary>The outputs of a caller's latest campaigns, by content and by location, for one lineage request.</summary>
internal sealed class OutputIndex
{
    private const int MaxActivities = 1_000_000;
    private const int MaxFiles = 1_000_000;
    private const int MaxArchivedCampaigns = 2_000;

    private readonly Dictionary<Digest, List<(Producer Producer, OutputFile File)>> _byDigest = [];
    private readonly Dictionary<string, List<(Producer Producer, DataRef Declared)>> _byLocation = [];

    // Content that a campaign was given. An output with that content is a copy, not its source.
    private readonly HashSet<(CampaignId, Digest)> _given = [];
    private CampaignGraph? _lastGraph;

    /// <summary>What was left out, as a clause; null if nothing was.</summary>
    internal string? Gap { get; private set; }

    internal static async Task<OutputIndex> BuildAsync(RunReader runs, CancellationToken cancellationToken)
    {
        OutputIndex index = new();
        (int activities, int files) = (0, 0);
        await foreach (ActivityId[] batch in index.WritersAsync(runs, cancellationToken))
        {
            foreach (RunSnapshot run in await runs.ReadAsync(batch, withInputs: false, cancellationToken))
            {
                if (++activities > MaxActivities || files > MaxFiles)
                {
                    index.Gap = $"only the latest {MaxFiles} outputs were searched";
                    return index;
                }

                if (await runs.FilesAsync(run.Activity.Outputs, cancellationToken) is not { } outputs)
                {
                    index.Gap = $"no agent provides the list of outputs of '{run.Spec.Name}' in {run.Graph.Id}";
                    continue;
                }

                files += outputs.Entries.Count;
                index.Add(new Producer(run, outputs));
            }
        }

        return index;
    }

    /// <summary>The outputs with some content, newest first. Reused results count only at their origin.</summary>
    internal IEnumerable<(RunSnapshot Run, OutputFile File)> WithDigest(Digest digest) =>
        _byDigest.GetValueOrDefault(digest, []).Select(found => (found.Producer.Run, found.File))
            .OrderByDescending(found => found.Run.Activity.BeganMicros);

    /// <summary>
    /// The latest outputs that were published at or below a path of an agent; null if there are none.
    /// </summary>
    internal (RunSnapshot Run, OutputFile[] Files)? At(DataRef.At at) => Located(at.Path)
        .Where(found => found.Declared is DataRef.At declared
            ? declared.IsAbsolute == at.IsAbsolute
                && (declared.Place == at.Place || found.Run.Activity.Agent?.Text == at.Place.Agent)
            : !at.IsAbsolute)
        .Select(found => ((RunSnapshot, OutputFile[])?)(found.Run, found.Files)).FirstOrDefault();

    /// <summary>The latest output of a reader's owner that precedes the reader and has some content.</summary>
    internal (RunSnapshot Run, OutputFile File)? Before(RunSnapshot reader, Digest digest) => WithDigest(digest)
        .Where(found => found.File.SizeBytes > 0 && Precedes(found.Run, reader)
            && !_given.Contains((found.Run.Graph.Id, digest)))
        .Select(found => ((RunSnapshot, OutputFile)?)found).FirstOrDefault();

    /// <summary>
    /// The earlier outputs at the location of an outside input. They count only if they give the digest that the
    /// reader's agent recorded, because the files may have been changed in between.
    /// </summary>
    internal (RunSnapshot Run, OutputFile[] Files)? Before(RunSnapshot reader, ActivityInput input, Digest recorded)
    {
        foreach ((RunSnapshot run, _, string path, OutputFile[] files) in
            Located(LocationOf(reader.Graph.Id, reader.Spec, input.Ref)).Where(found => Precedes(found.Run, reader)))
        {
            IEnumerable<PlannedFile> staged = files.Select(file =>
                PlannedFile.Of(file, RefPath.Join(input.Name, file.Path[path.Length..].TrimStart('/')), input));
            if (InputDigests.OfStored(staged) == recorded)
            {
                return (run, files);
            }
        }

        return null;
    }

    private async IAsyncEnumerable<ActivityId[]> WritersAsync(
        RunReader runs, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int archived = 0;
        foreach (CampaignHeader header in await runs.CampaignsAsync(cancellationToken))
        {
            if (header.Location != default && ++archived > MaxArchivedCampaigns)
            {
                Gap = $"only the latest {MaxArchivedCampaigns} archived campaigns were searched";
                yield break;
            }

            IReadOnlyList<ActivitySpec> specs = (await runs.GraphAsync(header.Id, cancellationToken))?.Activities ?? [];
            foreach (ActivityId[] batch in Enumerable.Range(0, specs.Count)
                .Where(i => specs[i].Outputs.Count + specs[i].OutputPatterns.Count > 0)
                .Select(i => new ActivityId(header.Id, i)).Chunk(RunReader.BatchSize))
            {
                yield return batch;
            }
        }
    }

    private static bool Precedes(RunSnapshot producer, RunSnapshot reader) =>
        producer.Owner == reader.Owner && producer.Activity.BeganMicros < reader.Activity.BeganMicros;

    private static string LocationOf(CampaignId campaign, ActivitySpec spec, DataRef reference) =>
        reference is DataRef.Uri remote
            ? $"{remote.Scheme}://{remote.Rest.Split('?')[0].TrimEnd('/')}"
            : PublishedPaths.PlaceOf(campaign, spec, reference);

    // The files at a location that is a declared output or lies below one, newest first.
    private IEnumerable<(RunSnapshot Run, DataRef Declared, string Path, OutputFile[] Files)> Located(
        string location) =>
        RefPath.WithFolders(location)
            .SelectMany(folder => _byLocation.GetValueOrDefault(folder, [])
                .Select(one => (one.Producer, one.Declared, Path: one.Declared.BaseName + location[folder.Length..])))
            .OrderByDescending(found => found.Producer.Run.Activity.BeganMicros)
            .Select(found => (found.Producer.Run, found.Declared, found.Path,
                Files: found.Producer.Outputs.Within(found.Path)))
            .Where(found => found.Files.Length > 0);

    private void Add(Producer producer)
    {
        RunSnapshot run = producer.Run;
        if (run.Graph != _lastGraph)
        {
            _lastGraph = run.Graph;
            _given.UnionWith(run.Graph.Files.Where(file => !RefPath.IsWithin(file.Path, UserPaths.SeenFolder))
                .Select(file => (run.Graph.Id, file.Digest)));
        }

        _given.UnionWith(
            run.Spec.Inputs.Where(input => input.Ref is not DataRef.Output).Select(input => input.Ref.Digest)
                .OfType<Digest>().Select(digest => (run.Graph.Id, digest)));
        foreach (OutputFile file in run.Origin is null ? producer.Outputs.Files : [])
        {
            _byDigest.TryAdd(file.Digest, []);
            _byDigest[file.Digest].Add((producer, file));
        }

        foreach (DataRef declared in producer.Outputs.Entries.Count > 0 ? run.Spec.Outputs : [])
        {
            string location = LocationOf(run.Graph.Id, run.Spec, declared);
            _byLocation.TryAdd(location, []);
            _byLocation[location].Add((producer, declared));
        }
    }

    private sealed record Producer(RunSnapshot Run, OutputList Outputs);
}
