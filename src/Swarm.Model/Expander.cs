using System.Text;

namespace Swarm.Model;

/// <summary>
/// Derives the grown campaign from a generator's result, within the limits that the owner signed. The new activities
/// are appended, so every index stays valid.
/// </summary>
/// <remarks>Replay depends on it: a change to what it accepts or produces is a new replicated rule.</remarks>
internal sealed class Expander
{
    /// <summary>The most bytes of generated activities in one campaign.</summary>
    internal const long MaxGeneratedBytes = 64 << 20;

    private const int MaxListed = 5;

    private readonly CampaignGraph _graph;
    private readonly int _index;
    private readonly ActivitySpec _generator;
    private readonly Expansion _expansion;
    private readonly long _maxBytes;
    private readonly Dictionary<int, ActivitySpec> _replaced = [];
    private readonly List<ActivitySpec> _added = [];
    private readonly List<ActivityInput> _results = [];
    private readonly ProblemList _problems = new();
    private long _bytes;

    // A generator copies only one body.
    private HashSet<string>? _bodyNames;

    private Expander(CampaignGraph graph, int index, bool hasKeys)
    {
        (_graph, _index, _generator) = (graph, index, graph.Activities[index]);
        _expansion = hasKeys ? _generator.Expansion! : _generator.Expansion! with { KeyColumn = null };
        _maxBytes = MaxGeneratedBytes - graph.GeneratedBytes;
    }

    /// <summary>The campaign with the activities of a generator that has not added them yet.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="generator">The generator's index.</param>
    /// <param name="result">What it has found.</param>
    /// <param name="hasKeys">Whether the active protocol has <see cref="Expansion.KeyColumn"/>.</param>
    /// <exception cref="SwarmException">They are invalid or exceed a limit; the message lists the problems.</exception>
    internal static CampaignGraph Grow(CampaignGraph graph, int generator, ExpansionResult result, bool hasKeys = true)
    {
        try
        {
            return new Expander(graph, generator, hasKeys).Run(result);
        }
        catch (CampaignInvalidException invalid)
        {
            throw Refusal(invalid);
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.CampaignInvalid, $"nothing was generated: {bad.Message}", bad);
        }
    }

    /// <summary>The failure of a generator whose activities have problems.</summary>
    internal static SwarmException Refusal(CampaignInvalidException invalid)
    {
        int more = invalid.Problems.Count + invalid.Unlisted - MaxListed;
        return new SwarmException(
            ErrorCode.CampaignInvalid,
            $"nothing was generated: {string.Join('\n', invalid.Problems.Take(MaxListed))}"
            + (more > 0 ? $"\nand {more} more" : ""),
            invalid);
    }

    /// <summary>An activity without a placement gets that of its destination, or the first of some bounds.</summary>
    internal static ActivitySpec Place(ActivitySpec activity, ExpansionBounds bounds) =>
        activity.Placement != Placement.Anywhere || bounds.Placements.Count == 0 ? activity : activity with
        {
            Placement = activity.Outputs.OfType<DataRef.At>().FirstOrDefault()?.Place
                ?? Placement.Parse(bounds.Placements[0]),
        };

    private CampaignGraph Run(ExpansionResult result)
    {
        if (!_graph.TryFind(_expansion.Join, out int join) || !_graph.Parents(join).Contains(_index))
        {
            throw new FormatException($"'{Printable.Of(_expansion.Join, 60)}' does not wait for its generator");
        }

        Instantiate(result);

        // Each new activity names its generator and is named by the join.
        _added.ForEach(activity => Charge(SizeOf(_generator.Name) + SizeOf(activity.Name)));
        CheckDependencies();
        ApplyBounds();
        JoinAppend();
        if (!_problems.IsEmpty)
        {
            throw new CampaignInvalidException(_problems.Kept, _problems.Unlisted);
        }

        Expansion counted = Current(_index).Expansion!;
        _replaced[_index] = _generator with
        {
            Expansion = counted with { IsDone = true, SizeBytes = _bytes, Body = null, Otherwise = null },
        };

        // A loop that stops keeps the results of its last round.
        _replaced[join] = Current(join) with
        {
            After = [.. Current(join).After, .. AwaitedNames()],
            Inputs = _added.Count + _results.Count > 0 ? _results : Current(join).Inputs,
        };
        return _graph.Grow(_replaced, _added);
    }

    private ActivitySpec Current(int index) => _replaced.GetValueOrDefault(index) ?? _graph.Activities[index];

    private void Instantiate(ExpansionResult result)
    {
        if (_expansion.Kind == ExpansionKind.SubCampaign)
        {
            Add(result.SubCampaign ?? throw new FormatException("its result has no sub-campaign"), null);
            return;
        }

        int max = _expansion.Kind is ExpansionKind.EachFile or ExpansionKind.EachLine ? _expansion.MaxItems : 1;
        if (result.Items.Count > max)
        {
            throw new FormatException($"there are more than {max} items; raise 'max'");
        }

        if (result.Items.FirstOrDefault(item => item.Length > TemplateItem.MaxLength) is { } line)
        {
            throw new FormatException(
                $"the line '{Printable.Of(line, 40)}' has more than {TemplateItem.MaxLength} characters; put the data "
                + "into a file, and its name into the line");
        }

        if (result.Items.Count == 0 && _expansion.Otherwise is { } otherwise)
        {
            Add(otherwise, null);
        }

        foreach (TemplateItem item in TemplateItem.Of(_expansion, result.Items))
        {
            TemplateFiller filler = Add(_expansion.Body!, item);
            if (_expansion.Kind == ExpansionKind.Loop && _expansion.Round < _expansion.MaxItems)
            {
                _added.Add(NextRound((DataRef.Output)filler.Fill(_expansion.Until!)));
                Charge(_added[^1].After.Sum(SizeOf));
            }
        }
    }

    private TemplateFiller Add(SubCampaign body, TemplateItem? item)
    {
        string suffix = item is { Key.Length: > 0 } ? $".{item.Key}" : "";
        HashSet<string> own = _bodyNames ??= [.. body.Activities.Select(activity => activity.Name)];
        string? previous = _expansion.Kind == ExpansionKind.Loop ? Placeholders.PreviousOf(_expansion.Level) : null;
        TemplateFiller filler = new(
            _expansion.Level,
            item,
            name => own.Contains(name) ? $"{_expansion.Join}.{name}{suffix}"
                : name == previous ? _expansion.Previous
                : name,
            Charge);
        _added.AddRange(body.Activities.Select(one => filler.Fill(one, _generator.Name)));
        _results.AddRange(body.Results.Select(filler.Fill));
        return filler;
    }

    // It keeps the dependencies outside the loop, which the next round may read, and drops those on the last round.
    private ActivitySpec NextRound(DataRef.Output until) => _generator with
    {
        Name = $"{Expansion.GeneratorOf(_expansion.Join)}.{_expansion.Round + 1}",
        Inputs = [new ActivityInput(until, until.BaseName)],
        After =
        [
            .. _generator.After.Where(
                name => _expansion.Round == 1 || Find(name).GeneratedBy != _generator.GeneratedBy),
            .. AwaitedNames(),
        ],
        GeneratedBy = _generator.Name,
        Expansion = _expansion with { Round = _expansion.Round + 1, Previous = until.Activity },
    };

    private IEnumerable<string> AwaitedNames() => _added.Where(one => one.Hook is null).Select(one => one.Name);

    private ActivitySpec Find(string name) =>
        _graph.TryFind(name, out int index) ? _graph.Activities[index] : throw Invariant.Unreachable(name);

    private static int SizeOf(string name) => Encoding.UTF8.GetByteCount(name) + 3;

    private void Charge(int bytes)
    {
        if ((_bytes += bytes) > _maxBytes)
        {
            throw new FormatException(
                $"the generated activities of the campaign would have more than {MaxGeneratedBytes >> 20} MiB; "
                + "use fewer, or move long scripts into files");
        }
    }

    private void CheckDependencies()
    {
        HashSet<string> own = [.. _added.Select(activity => activity.Name)];
        HashSet<string> visible = [.. _graph.Parents(_index).ToArray().Select(i => Current(i).Name)];
        ActivitySpec gather = new() { Name = _expansion.Join, Plugin = Expansion.Plugin, Inputs = _results };
        foreach (ActivitySpec activity in _added.Append(gather))
        {
            foreach (string name in activity.Dependencies()
                .Where(name => !visible.Contains(name) && !own.Contains(name)))
            {
                _problems.Add(
                    activity.Name,
                    $"it depends on '{Printable.Of(name, 60)}', which is not generated with it",
                    $"correct the name, or let '{Printable.Of(_expansion.Join, 60)}' wait for it with .After(...)");
            }

            if (activity.Hook is { } hook && !own.Contains(hook.Target ?? ""))
            {
                _problems.Add(activity.Name, "it is not a hook of an activity that is generated with it", "name one");
            }

            bool isNextRound =
                _expansion.Kind == ExpansionKind.Loop && ReferenceEquals(activity, _added.LastOrDefault());
            if (activity.Expansion is { } nested && !own.Contains(nested.Join) && !isNextRound)
            {
                _problems.Add(activity.Name, "its join is not generated with it", "add the join to the sub-campaign");
            }
        }

        if (_results.Any(result => result.Ref is not DataRef.Output))
        {
            _problems.Add(null, "a result is not an output of an activity", "write activity://NAME/PATH");
        }
    }

    // The activities of a block belong to the append that brought it.
    private void JoinAppend()
    {
        for (int i = 0; i < _added.Count && _graph.Settings.IsOpen; i++)
        {
            _added[i] = Appender.Place(_graph, _added[i], !_generator.IsUnsigned) with
            {
                Append = _generator.Append,
                IsUnsigned = _generator.IsUnsigned,
                Steers = null,
            };
        }

        if (_graph.Settings.IsOpen && _generator.IsUnsigned)
        {
            _graph.Bounds.Check(_added, _graph.Activities.Count + _added.Count, _problems);
        }
    }

    // Every generator above counts, so a sub-campaign gains nothing by stating wider bounds for its own.
    private void ApplyBounds()
    {
        int depth = 0;
        bool isBounded = false;
        for (ActivitySpec? above = _generator; above is not null; above = above.GeneratedBy is { } by ? Find(by) : null)
        {
            bool isFile = above.Expansion?.Kind == ExpansionKind.SubCampaign;
            depth += isFile ? 1 : 0;
            isBounded = isFile ? above.Expansion!.Bounds is not null : isBounded;
            if (above.Expansion is not { Bounds: { } bounds } expansion)
            {
                continue;
            }

            BoundsCheck check = new(expansion.Join, bounds, _problems);
            check.CheckSize((long)expansion.Generated + _added.Count, depth);
            for (int i = 0; i < _added.Count; i++)
            {
                check.Check(_added[i] = Place(_added[i], bounds));
            }

            _graph.TryFind(above.Name, out int index);
            _replaced[index] =
                above with { Expansion = expansion with { Generated = expansion.Generated + _added.Count } };
        }

        if (depth > 0 && !isBounded)
        {
            _problems.Add(null, "the owner stated no bounds for the sub-campaign", "pass ExpansionBounds to Expand");
        }
    }
}
