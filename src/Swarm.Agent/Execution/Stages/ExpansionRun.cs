using System.Text;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Runs the attempt of a generator or of a join. Both work on stored content and start no program.</summary>
internal sealed class ExpansionRun(AttemptScope attempt, TransferTracker transfers)
{
    private const int MinDigits = 5;

    private readonly RunOrder _order = attempt.Order;
    private readonly InputPlanner _planner = attempt.Services.Fabric.PlannerFor(attempt.Order, attempt.Pins, transfers);

    // A digest of what a generator has found in its input; null until it has read that.
    private Digest? _found;

    /// <summary>Whether an activity is a generator or a join.</summary>
    internal static bool Handles(ActivitySpec spec) => spec is { Expansion: not null }
        or { Plugin: Expansion.Plugin, Arguments: [Expansion.Gather] or [Expansion.Gather, Expansion.InOrder] };

    /// <exception cref="SwarmException">An input is unusable, or an activity is refused.</exception>
    /// <exception cref="StagingEndedException">An input is unavailable.</exception>
    internal async Task<AttemptResult> RunAsync(IActivityPlugin plugin, CancellationToken cancellationToken)
    {
        if (plugin.Check(_order.Spec) is [var problem, ..])
        {
            throw new SwarmException(ErrorCode.PluginRefused, problem);
        }

        long start = attempt.Meter.Start();
        RecordedOutputs outputs = RecordedOutputs.None;
        ExpansionResult? generated = null;
        if (_order.Spec.Expansion is null)
        {
            outputs = await GatherAsync(cancellationToken);
        }
        else if (_order.Spec.Expansion.IsDone)
        {
            await ConfirmAsync(cancellationToken);
        }
        else
        {
            generated = await GenerateAsync(cancellationToken);
        }

        if (_found is not null)
        {
            // Nothing will be published, which is where the pins of an attempt are otherwise released.
            attempt.Pins.Dispose();
        }

        RunFigures figures = new(transfers.Bytes, attempt.Meter.MicrosSince(start));
        return new AttemptResult(new ActivityOutcome.Succeeded(outputs.Manifest, figures))
        {
            Items = outputs.Items,
            Provenance = _found is { } found ? new Provenance([found], null) : null,
            Generated = generated,
        };
    }

    /// <summary>Reads a generator's input, and checks the activities that every agent will derive from it.</summary>
    /// <exception cref="SwarmException">The input is unusable, or the activities are refused.</exception>
    /// <exception cref="StagingEndedException">The input is unavailable.</exception>
    private async Task<ExpansionResult> GenerateAsync(CancellationToken cancellationToken)
    {
        ExpansionResult result =
            GeneratorInput.AsLogged(await ReadAsync(_order.Spec.Expansion!, cancellationToken))
            ?? throw Unusable(
                $"is too large for the log: {GeneratorInput.MaxCompressedBytes >> 10} KiB are allowed after "
                + "compression; split it between several generators");
        CampaignGraph grown = Expander.Grow(_order.Graph, _order.Activity.Index, result);
        int first = _order.Graph.Activities.Count;
        ActivitySpec[] added =
            [.. Enumerable.Range(first, grown.Activities.Count - first).Select(index => grown.Activities[index])];
        CampaignProblem[] problems =
        [
            .. MetadataLimits.Check(CampaignSettings.Default, added).Kept,
            .. WebhookAddress.ProblemsIn(added.SelectMany(activity => activity.WithBodies())),
            .. await attempt.Services.CheckGenerated(_order.Owner, added, cancellationToken),
        ];
        return problems.Length == 0 ? result : throw Expander.Refusal(new CampaignInvalidException(problems));
    }

    /// <summary>Checks that an input which was made again gives the activities that exist already.</summary>
    /// <exception cref="SwarmException">It does not, or is unusable.</exception>
    /// <exception cref="StagingEndedException">The input is unavailable.</exception>
    private async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(_order.Spec.Expansion!, cancellationToken);
        if (_order.EarlierProvenance.Inputs is not [Digest before] || before != _found)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(_order.Spec.Inputs[0].Ref.ToString()!, 200)}' was made again with other content, so "
                + "the activities that were generated from it are outdated; run the campaign again with --resume");
        }
    }

    /// <summary>Makes the inputs of a join its outputs. They are fetched, so that its agent can serve them.</summary>
    /// <exception cref="SwarmException">Two inputs have the same path, or the disk is full.</exception>
    /// <exception cref="StagingEndedException">An input is unavailable.</exception>
    private async Task<RecordedOutputs> GatherAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<PlannedFile>[] plans = await _planner.PlanAllAsync(
            IsInOrder(_order.Spec) ? [.. Numbered()] : _order.Spec.Inputs, cancellationToken);
        OutputFile[] files =
        [
            .. plans.SelectMany(plan => plan).Select(file =>
                new OutputFile(file.Target, file.SizeBytes, file.Digest!.Value, file.Executable)
                {
                    IsDirectory = file.IsDirectory,
                }).Distinct(),
        ];
        HashSet<string> folders = [.. files.SelectMany(file => RefPath.WithFolders(file.Path).Skip(1))];
        HashSet<string> paths = [];
        if (files.FirstOrDefault(file => !paths.Add(file.Path) || !RefPath.IsPlain(file.Path)
            || (!file.IsDirectory && folders.Contains(file.Path))) is { } clash)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(clash.Path)}' is among the results twice, or is too long; give each its own name");
        }

        attempt.Workspace.Create();
        attempt.Services.Fabric.CollectGarbage();
        return await attempt.RecordAsync(new StoredOutputs(files), cancellationToken);
    }

    private static bool IsInOrder(ActivitySpec join) => join.Arguments is [_, Expansion.InOrder];

    // A pattern without a slash is for the file's name, and one with a slash for its path below the folder.
    private static IEnumerable<string> Matching(IEnumerable<string> paths, string folder, string pattern)
    {
        OutputGlob glob = new(pattern);
        return paths.Where(path => glob.Covers(
            pattern.Contains('/', StringComparison.Ordinal) ? path[folder.Length..].TrimStart('/')
            : RefPath.BaseName(path)));
    }

    // A join has one input for each item, in the items' order. The key of a line is its number already. An item
    // keeps its number if others are missing.
    private IEnumerable<ActivityInput> Numbered()
    {
        IReadOnlyList<ActivityInput> inputs = _order.Graph.Activities[_order.Activity.Index].Inputs;
        HashSet<DataRef> present = [.. _order.Spec.Inputs.Select(input => input.Ref)];
        int width = Math.Max(MinDigits, $"{inputs.Count}".Length);
        bool hasKeys = inputs.Where((input, i) => input.Name != $"{i + 1}").Any();
        return inputs.Select((input, i) =>
            input with { Name = $"{i + 1}".PadLeft(width, '0') + (hasKeys ? $"-{input.Name}" : "") })
            .Where(input => present.Contains(input.Ref));
    }

    private async Task<ExpansionResult> ReadAsync(Expansion expansion, CancellationToken cancellationToken)
    {
        ExpansionResult result = await ParseAsync(expansion, cancellationToken);
        _found ??= Digest.Of(Encoding.UTF8.GetBytes(string.Concat(result.Items.Select(item => $"{item}\0"))));
        return result;
    }

    private async Task<ExpansionResult> ParseAsync(Expansion expansion, CancellationToken cancellationToken)
    {
        if (_order.Spec.Inputs is not [{ Ref: DataRef.Output source }])
        {
            return new ExpansionResult([""]);
        }

        if (expansion.Kind == ExpansionKind.EachFile)
        {
            IReadOnlyList<PlannedFile> files = await _planner.ListAsync(source, cancellationToken);
            IEnumerable<string> paths = files.Where(file => !file.IsDirectory).Select(file => file.Target);
            paths = expansion.Pattern.Length == 0 ? paths : Matching(paths, source.Path, expansion.Pattern);
            bool isInOrder =
                _order.Graph.TryFind(expansion.Join, out int join) && IsInOrder(_order.Graph.Activities[join]);
            return Items([.. isInOrder ? NumericOrder.Of(paths) : paths], expansion, "files");
        }

        string? text = await ReadTextAsync(source, cancellationToken);
        _found = expansion.Kind == ExpansionKind.SubCampaign ? Digest.Of(Encoding.UTF8.GetBytes(text ?? "")) : null;
        return expansion.Kind switch
        {
            ExpansionKind.EachLine =>
                Items(
                    [.. (text ?? "").Split('\n').Where(line => !string.IsNullOrWhiteSpace(line))], expansion, "lines"),
            ExpansionKind.Condition => new ExpansionResult(IsTrue(text) ? [""] : []),
            ExpansionKind.Loop => new ExpansionResult(IsTrue(text) ? [] : [""]),
            _ when text?.Trim() is "" => throw Unusable("is empty; write {} for a sub-campaign without activities"),
            _ => new ExpansionResult([], WithUrls(GeneratorInput.Parse(text ?? "{}"), expansion.Bounds)),
        };
    }

    private static SubCampaign WithUrls(SubCampaign body, ExpansionBounds? bounds)
    {
        List<CampaignProblem> problems = [];
        SubCampaign resolved = UrlResolver.Within(bounds, problems).Resolve(body);
        return problems.Count == 0 ? resolved : throw new CampaignInvalidException(problems);
    }

    // Null for an optional output that was not written.
    private async Task<string?> ReadTextAsync(DataRef.Output source, CancellationToken cancellationToken)
    {
        IReadOnlyList<PlannedFile> files = await _planner.ListAsync(source, cancellationToken);
        if (files.Count == 0)
        {
            return null;
        }

        if (files is not [{ IsDirectory: false, Digest: { } digest } file])
        {
            throw Unusable("is not a single file; name one, as in other.Output[\"file\"]");
        }

        if (file.SizeBytes > GeneratorInput.MaxBytes)
        {
            throw Unusable($"is larger than {GeneratorInput.MaxBytes >> 20} MiB; split it between several generators");
        }

        await _planner.PlanAsync(_order.Spec.Inputs[0], cancellationToken);
        await using Stream content = attempt.Services.Fabric.Store.TryOpen(digest)
            ?? throw new SwarmException(ErrorCode.InputMissing, $"content {digest.Short} is no longer in the store");
        try
        {
            return TextDecoding.Read(content, GeneratorInput.MaxBytes);
        }
        catch (FormatException bad)
        {
            throw Unusable(bad.Message);
        }
    }

    private ExpansionResult Items(string[] items, Expansion expansion, string noun) =>
        items.Length <= expansion.MaxItems
            ? new ExpansionResult(items)
            : throw Unusable($"has {items.Length} {noun}, more than the maximum of {expansion.MaxItems}; raise 'max'");

    private bool IsTrue(string? text) => text?.Trim().ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "1" => true,
        "FALSE" or "NO" or "0" or null => false,

        // An empty file could mean either: 'touch done', or a search without a match.
        _ => throw Unusable(
            $"{(text.Trim().Length == 0 ? "is empty" : $"says '{Printable.Of(text.Trim(), 60)}'")}; write true, yes or "
            + "1, or false, no or 0"),
    };

    private SwarmException Unusable(string why) => new(
        ErrorCode.CampaignInvalid,
        $"nothing was generated: '{Printable.Of(_order.Spec.Inputs[0].Ref.ToString()!, 200)}' {why}");
}
