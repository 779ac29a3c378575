using System.Runtime.CompilerServices;
using Swarm.Agent.Control.Data;
using Swarm.Core.Messages;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>
/// Answers one provenance request. It starts at a campaign or at some outputs and visits each run that they derive
/// from: the producers of inputs and awaited values, and the origins of reused results. For outputs it also follows
/// bundled and outside inputs that have the content of an earlier output.
/// </summary>
internal sealed class ProvenanceWalk(RunReader runs)
{
    private const int PageBytes = 1 << 20;
    private const int MaxTargets = 100;
    private const int MaxWarnings = 20;

    // Each activity of the log is queued at most once.
    private readonly Queue<ActivityId> _next = new();
    private readonly HashSet<ActivityId> _seen = [];
    private readonly Dictionary<CampaignId, CampaignInputs> _campaigns = [];
    private readonly Dictionary<string, Dictionary<string, int>> _queries = [];
    private readonly HashSet<string> _warnings = [];
    private readonly List<V1.ProvenancePage> _full = [];
    private V1.ProvenancePage _page = new();
    private int _pageBytes;
    private bool _followsContent;
    private OutputIndex? _index;

    /// <exception cref="SwarmException">The subject does not exist, or the caller may not read it.</exception>
    internal async IAsyncEnumerable<V1.ProvenancePage> ReadAsync(
        V1.ProvenanceRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _followsContent = request.SubjectCase == V1.ProvenanceRequest.SubjectOneofCase.Reference;
        if (_followsContent)
        {
            foreach ((RunSnapshot run, OutputFile file) in await FindTargetsAsync(request.Reference, cancellationToken))
            {
                Add(new() { Target = Follow(run.Graph, run.Index, file) });
            }
        }
        else
        {
            (CampaignGraph graph, _) = await runs.SelectAsync(request.Campaign, null, cancellationToken);
            for (int index = 0; index < graph.Activities.Count; index++)
            {
                Visit(new ActivityId(graph.Id, index));
            }
        }

        while (_next.Count > 0)
        {
            ActivityId[] batch =
                [.. Enumerable.Range(0, Math.Min(_next.Count, RunReader.BatchSize)).Select(_ => _next.Dequeue())];
            foreach (RunSnapshot run in await runs.ReadAsync(batch, withInputs: true, cancellationToken))
            {
                await AddRunAsync(run, cancellationToken);
                foreach (V1.ProvenancePage page in _full)
                {
                    yield return page;
                }

                _full.Clear();
            }
        }

        yield return _page;
    }

    private async Task<(RunSnapshot Run, OutputFile File)[]> FindTargetsAsync(
        string reference, CancellationToken cancellationToken)
    {
        string shown = $"'{Printable.Of(ExportRedactor.Reference(reference))}'";
        if (!reference.Contains("://", StringComparison.Ordinal) && reference.Split('/', 3) is [_, _, ..] parts)
        {
            return await FindOutputsAsync(parts, cancellationToken);
        }

        DataRef.At? at = Digest.TryParse(reference, out Digest digest) ? null
            : DataRef.Parse(reference) as DataRef.At ?? throw new SwarmException(
                ErrorCode.BadReference,
                $"{shown} names no output: write CAMPAIGN/ACTIVITY, CAMPAIGN/ACTIVITY/path, AGENT://path or a digest");
        OutputIndex index = await IndexAsync(cancellationToken);
        (RunSnapshot Run, OutputFile File)[] found = at is null ? [.. index.WithDigest(digest).Take(MaxTargets + 1)]
            : index.At(at) is var (run, files) ? [.. files.Where(file => !file.IsDirectory).Select(file => (run, file))]
            : [];
        if (at is null && found.Length > MaxTargets)
        {
            Warn($"more than {MaxTargets} outputs have this content; the latest are shown");
            return found[..MaxTargets];
        }

        return found.Length > 0 ? found : throw new SwarmException(
            ErrorCode.InputMissing,
            $"no output of your campaigns {(at is null ? "has the digest" : "is at")} {shown}"
            + (index.Gap is { } gap ? $", but {Printable.Of(gap, 400)}" : "") + "; 'swarm data ls' lists outputs");
    }

    private async Task<(RunSnapshot Run, OutputFile File)[]> FindOutputsAsync(
        string[] parts, CancellationToken cancellationToken)
    {
        (CampaignGraph graph, int index) = await runs.SelectAsync(parts[0], parts[1], cancellationToken);
        RunSnapshot run = (await runs.ReadAsync([new(graph.Id, index)], withInputs: false, cancellationToken))[0];
        OutputFile[] all = [.. (await FilesAsync(graph, index, run.Activity.Outputs, cancellationToken)).Files];
        IReadOnlyList<OutputFile> meant =
            RefPath.Meant(all, file => file.Path, parts.ElementAtOrDefault(2)?.TrimEnd('/') ?? "");
        return meant.Count > 0 ? [.. meant.Select(file => (run, file))] : throw new SwarmException(
            ErrorCode.InputMissing,
            _warnings.FirstOrDefault()
                ?? DataRequestHandler.DescribeMissingFile(run.Spec.Name, run.Activity.State, all));
    }

    private async Task AddRunAsync(RunSnapshot run, CancellationToken cancellationToken)
    {
        if (!_campaigns.ContainsKey(run.Graph.Id))
        {
            _campaigns[run.Graph.Id] = new CampaignInputs(
                run.Graph.Files
                    .SelectMany(file => RefPath.WithFolders(file.Path), (file, path) => (path, file))
                    .ToLookup(one => one.path, one => one.file),
                run.Graph.Settings.InputMetadata.ToLookup(file => file.Path),
                new(run.Graph));
            Add(new() { Campaign = await runs.DescribeAsync(run.Graph.Id, cancellationToken) });
        }

        Add(new() { Run = ProvenanceEncoder.Run(run, run.LastChange) });
        IEnumerable<string> effects = run.Spec.Awaited.Where(one => one.IsForEffect).Select(one => one.Activity)
            .Concat(run.Spec.Service?.Sources ?? []);
        foreach (string name in run.Spec.After.Union(effects.Where(one => run.Graph.TryFind(one, out _))))
        {
            Add(new() { After = run.Graph.TryFind(name, out int parent) ? parent : throw Invariant.Unreachable(name) });
        }

        OutputList outputs = await FilesAsync(run.Graph, run.Index, run.Activity.Outputs, cancellationToken);
        foreach (OutputFile file in outputs.Files)
        {
            Add(new() { Output = ProvenanceEncoder.Output(run.Graph, run.Index, file) });
        }

        if (run.Origin is { } origin)
        {
            await VisitOriginAsync(run, origin, cancellationToken);
        }
        else if (run.Activity.State is ActivityState.Completed or ActivityState.Failed)
        {
            await AddInputsAsync(run, cancellationToken);
            await AddAwaitedAsync(run, cancellationToken);
        }
    }

    private async Task VisitOriginAsync(RunSnapshot run, ActivityId origin, CancellationToken cancellationToken)
    {
        if (_campaigns.ContainsKey(origin.Campaign)
            || await runs.GraphAsync(origin.Campaign, cancellationToken) is not null)
        {
            Visit(origin);
        }
        else
        {
            Warn($"{run.Graph.Id} reused results of campaign {origin.Campaign}, which was deleted");
        }
    }

    private async Task AddInputsAsync(RunSnapshot run, CancellationToken cancellationToken)
    {
        int outside = 0;
        foreach (ActivityInput input in run.Spec.Inputs)
        {
            if (input.Ref is DataRef.Output output && run.Graph.TryFind(output.Activity, out int producer))
            {
                await AddProducedAsync(run, producer, output.Path, cancellationToken);
            }
            else if (input.Ref is DataRef.Relative bundled)
            {
                foreach (CarriedFile file in _campaigns[run.Graph.Id].Bundled[bundled.Path])
                {
                    V1.ProvenanceFile raw =
                        ProvenanceEncoder.Raw(file.Path, file.Digest, _campaigns[run.Graph.Id].Metadata);
                    (raw.SizeBytes, raw.Bundled) = (file.SizeBytes, true);
                    AddInput(raw, await EarlierAsync(run, file.Digest, cancellationToken));
                }
            }
            else
            {
                // The last recorded digest may cover several inputs, and then matches none.
                int position = Provenance.IsOutside(input) ? outside++ : int.MaxValue;
                string reference = (input.Ref with { Digest = null }).ToString();
                V1.ProvenanceFile raw =
                    ProvenanceEncoder.Raw(reference, input.Ref.Digest, _campaigns[run.Graph.Id].Metadata);
                raw.Path = Distinguish(reference, raw.Path);
                AddInput(
                    raw,
                    input.Ref.Digest is { } pinned ? await EarlierAsync(run, pinned, cancellationToken)
                    : _followsContent && position < run.OutsideDigests.Count
                        ? (await IndexAsync(cancellationToken)).Before(run, input, run.OutsideDigests[position])
                    : null);
            }
        }
    }

    // The program may have put what it has read into the step.
    private async Task AddAwaitedAsync(RunSnapshot run, CancellationToken cancellationToken)
    {
        ActivityId[] awaited =
        [
            .. _campaigns[run.Graph.Id].Awaited.Take(run.Index).Except(run.Graph.Parents(run.Index).ToArray())
                .Select(index => new ActivityId(run.Graph.Id, index)),
        ];
        foreach (ActivityId[] batch in awaited.Chunk(RunReader.BatchSize))
        {
            foreach (RunSnapshot read in await runs.ReadAsync(batch, withInputs: false, cancellationToken))
            {
                OutputList outputs = await FilesAsync(read.Graph, read.Index, read.Activity.Outputs, cancellationToken);
                foreach (OutputFile file in outputs.SelectedBy(""))
                {
                    V1.ProvenanceFile input = Follow(read.Graph, read.Index, file);
                    input.ReadAs = "awaited by its program";
                    Add(new() { Input = input });
                }
            }
        }
    }

    // URLs that differ only in their hidden query are different inputs, so they are numbered.
    private string Distinguish(string reference, string redacted)
    {
        if (!redacted.Contains('?', StringComparison.Ordinal))
        {
            return redacted;
        }

        _queries.TryAdd(redacted, []);
        Dictionary<string, int> numbers = _queries[redacted];
        numbers.TryAdd(reference, numbers.Count + 1);
        return numbers[reference] == 1 ? redacted : $"{redacted}#{numbers[reference]}";
    }

    private async Task AddProducedAsync(RunSnapshot run, int producer, string path, CancellationToken cancellationToken)
    {
        (OutputManifest? manifest, bool isCurrent) = run.Inputs![producer];
        if (!isCurrent)
        {
            Warn($"'{run.Graph.Activities[producer].Name}' in {run.Graph.Id} was run again after '{run.Spec.Name}' had "
                + "read its outputs; its latest attempt is shown");
        }

        OutputList outputs = await FilesAsync(run.Graph, producer, manifest, cancellationToken);
        foreach (OutputFile file in outputs.SelectedBy(path))
        {
            Add(new() { Input = Follow(run.Graph, producer, file) });
        }
    }

    private async ValueTask<(RunSnapshot Run, OutputFile[] Files)?> EarlierAsync(
        RunSnapshot reader, Digest digest, CancellationToken cancellationToken) =>
        _followsContent && (await IndexAsync(cancellationToken)).Before(reader, digest) is var (run, file)
            ? (run, [file]) : null;

    private void AddInput(V1.ProvenanceFile raw, (RunSnapshot Run, OutputFile[] Files)? earlier)
    {
        if (earlier is not var (run, files))
        {
            Add(new() { Input = raw });
            return;
        }

        foreach (OutputFile file in files.Where(file => !file.IsDirectory))
        {
            V1.ProvenanceFile input = Follow(run.Graph, run.Index, file);
            input.ReadAs = raw.Path;
            input.Metadata.MergeFrom(raw.Metadata);
            Add(new() { Input = input });
        }
    }

    private async ValueTask<OutputIndex> IndexAsync(CancellationToken cancellationToken)
    {
        if (_index is null && (_index = await OutputIndex.BuildAsync(runs.Fork(), cancellationToken)).Gap is { } gap)
        {
            Warn($"a raw input may be an earlier output: {gap}");
        }

        return _index;
    }

    private async ValueTask<OutputList> FilesAsync(
        CampaignGraph graph, int index, OutputManifest? manifest, CancellationToken cancellationToken)
    {
        OutputList? files = await runs.FilesAsync(manifest, cancellationToken);
        if (files is null)
        {
            Warn($"no agent provides the list of the {manifest!.Count} outputs of '{graph.Activities[index].Name}' in "
                + $"{graph.Id}");
            Visit(new ActivityId(graph.Id, index));
        }

        return files ?? OutputList.Empty;
    }

    private V1.ProvenanceFile Follow(CampaignGraph graph, int producer, OutputFile file)
    {
        Visit(new ActivityId(graph.Id, producer));
        return ProvenanceEncoder.Output(graph, producer, file);
    }

    private void Visit(ActivityId id)
    {
        if (_seen.Add(id))
        {
            _next.Enqueue(id);
        }
    }

    private void Warn(string warning)
    {
        if (_warnings.Count < MaxWarnings && _warnings.Add(warning))
        {
            Add(new() { Warning = warning });
        }
    }

    private void Add(V1.ProvenanceRecord record)
    {
        if (_pageBytes >= PageBytes)
        {
            _full.Add(_page);
            (_page, _pageBytes) = (new(), 0);
        }

        _page.Records.Add(record);
        _pageBytes += record.CalculateSize();
    }

    /// <summary>A campaign's bundled files by each path that selects them, and its input metadata by path.</summary>
    private sealed record CampaignInputs(
        ILookup<string, CarriedFile> Bundled, ILookup<string, FileMetadata> Metadata, AwaitedValues Awaited);
}
