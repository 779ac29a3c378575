using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>
/// Turns the activity that stands for a call, a map or a reduction into those that run. That happens at dispatch,
/// because its settings and the profile decide whether calls may share an activity.
/// </summary>
internal sealed class CallExpander
{
    private const string PartName = "part";

    private readonly Activity _whole;
    private readonly CallDraft _call;
    private readonly CallWriter _writer;

    private CallExpander(Activity whole, CallWriter writer) =>
        (_whole, _call, _writer) = (whole, whole.Draft.Call!, writer);

    private Campaign Scope => _whole.Campaign;

    /// <summary>The activities that run for one. The last has its name.</summary>
    internal static IEnumerable<Activity> Expand(Activity activity, CallWriter writer) =>
        activity.Draft.Call is null ? [activity] : new CallExpander(activity, writer).Expand();

    /// <summary>
    /// Leaves out the joins of maps that nothing waits for. A join would fetch all results to one agent.
    /// </summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="all">The activities of its unsent steps.</param>
    /// <param name="spare">The joins that were left out before. It brings those back that are needed now.</param>
    internal static ActivitySpec[] WithoutUnusedJoins(
        Campaign campaign, ActivitySpec[] all, Dictionary<string, ActivitySpec> spare)
    {
        HashSet<string> unused =
        [
            .. campaign.Unsent.Where(one => one.Draft.Call is { Mode: CallMode.Map, IsReadFromJoin: false })
                .Select(one => one.Name),
        ];
        if (unused.Count + spare.Count == 0)
        {
            return all;
        }

        HashSet<string> needed = [.. all.SelectMany(spec => spec.Dependencies())];
        ILookup<bool, ActivitySpec> isSpare = all.ToLookup(
            spec => spec.Plugin == Expansion.Plugin && unused.Contains(spec.Name) && !needed.Contains(spec.Name));
        ActivitySpec[] late =
            [.. needed.Where(spare.ContainsKey).Order(StringComparer.Ordinal).Select(one => spare[one])];
        Array.ForEach(late, join => spare.Remove(join.Name));
        Array.ForEach([.. isSpare[true]], join => spare[join.Name] = join);
        return [.. late, .. isSpare[false]];
    }

    private Activity[] Expand()
    {
        (string, string)[] problems = [.. _call.Problems, .. _call.FindChanges(), .. FindUnfitSettings()];
        if (problems.Length > 0)
        {
            Activity refused = Copy(Scope, _whole.Name).WritesMatching("*");
            refused.Draft.Problems = [.. _whole.Draft.Problems, .. problems];
            return [refused];
        }

        Activity[] all = (_call.Mode, _call.Items) switch
        {
            (CallMode.Call, _) => [Write(Copy(Scope, _whole.Name), CallMode.Call, _call.Arguments, null)],
            (CallMode.Map, { } items) => [.. Map(items)],
            (CallMode.Map, null) => ForEachPart(_whole.Name, CallMode.Map),
            (_, { } items) => [.. Reduce(items)],
            _ => ReduceList(),
        };
        all[0].Draft.Problems = [.. _whole.Draft.Problems, .. all[0].Draft.Problems];
        return all;
    }

    // These name one activity, and would miss the others that do the work.
    private IEnumerable<(string What, string Remedy)> FindUnfitSettings()
    {
        if (_call.Mode != CallMode.Call
            && (_whole.Draft.Hook is not null || Scope.Unsent.Any(one => one.Draft.Hook?.Target == _whole.Name)))
        {
            yield return ("a map or a reduction cannot be or have a hook", "use a Call, or a hook of the campaign");
        }

        if (_call is { Mode: not CallMode.Map, KeepsSurvivors: true })
        {
            yield return ("it has no items that could survive", "call Survivors() on a map, such as one that it reads");
        }

        if (_call.Mode != CallMode.Call && _whole.Draft.WorkingDirectory is not null)
        {
            yield return ("its calls cannot share a working directory, which each leaves empty", "remove WorksIn");
        }

        if (_call.Mode != CallMode.Call
            && Scope.Root.KeptAtSite.Any(data => (Campaign.Read(data) as DataRef.Output)?.Activity == _whole.Name))
        {
            yield return ("KeepAtSite does not cover its single calls", "use StayAtSite() on it and on its readers");
        }
    }

    private IEnumerable<Activity> Map(CallItems items)
    {
        Activity join = new(Scope, new ActivityDraft(_whole.Name, Expansion.Plugin) { Arguments = [Expansion.Gather] });
        int width = Math.Max(5, $"{items.Count}".Length);
        int callsEach = Batches.AreSingle(_whole.Draft) ? 1 : Batches.SizeOf(items.Count, Scope.Root.MapActivities);
        foreach ((int index, (string name, int start, int count)) in Batches.Of(_whole.Draft).Index())
        {
            Activity[] batch = count <= callsEach ? [MapRange(name, items, start, count)]
                : Divide(name, items, start, count, callsEach);
            Gather(join, batch[^1], $"{index + 1}".PadLeft(width, '0'));
            foreach (Activity part in batch)
            {
                yield return part;
            }
        }

        // As in a block, the failure of what all calls need skips the map, and does not leave it empty.
        yield return join.WritesMatching("*").After(!_call.KeepsSurvivors ? [] : [.. NeededByAll()]);
    }

    // The number of an activity's first item names the folders of its calls' leftovers.
    private Activity MapRange(string name, CallItems items, int start, int count)
    {
        Argument range = items.Range(Scope, start, count);
        Argument[] arguments = Batches.SizeOf(_whole.Draft) == 1 ? [range]
            : [range, Reading(Scope, _ => Source.OfJson(start + 1, []))];
        return Write(Copy(Scope, name), CallMode.Map, arguments, items.Type);
    }

    // The last activity has the name and the result that the batch has on a small swarm.
    private Activity[] Divide(string name, CallItems items, int start, int count, int callsEach)
    {
        Activity[] pieces =
        [
            .. Enumerable.Range(start, count).Chunk(callsEach)
                .Select((piece, i) => MapRange($"{name}.{i + 1}", items, piece[0], piece.Length)),
        ];
        ActivityDraft whole = _whole.Draft;
        if (_call.ResultType == typeof(void))
        {
            ActivityDraft end = new(name, "noop") { Step = whole.Step };
            return [.. pieces, new Activity(Scope, end).After(pieces)];
        }

        Argument lists = Reading(Scope, one => one.Fit(Source.OfRange(
            pieces.Select(piece => one.ReadResult(piece.Name, _call.ResultType)), 0, count)));
        lists.AddSubtypesOf(_call);
        Activity merge = WithoutFunction(name, CallMode.Merge, _call.ValueType, _call.ResultType, lists);
        (merge.Draft.Place, merge.Draft.Copies, merge.Draft.Priority) = (whole.Place, whole.Copies, whole.Priority);
        (merge.Draft.Step, merge.Draft.Saved) = (whole.Step, whole.Saved);
        (merge.Draft.Metadata, merge.Draft.IsIntermediate) = (whole.Metadata, whole.IsIntermediate);
        Array.ForEach(pieces, piece => piece.Draft.Saved = []);
        _call.DeclareOutputs(merge, []);
        return [.. pieces, merge];
    }

    private void Gather(Activity join, Activity part, string folder)
    {
        Input results = part.Output.As(folder);
        _ = part.Draft is { Outputs: [], OptionalOutputs: [], OutputPatterns: [], Saved: [] }
            and { StandardOutput: null, StandardError: null, OutputDirectory: null }
            ? join.After(part) : join.Reads(_call.KeepsSurvivors ? results.IfCompleted() : results);
    }

    private IEnumerable<Activity> NeededByAll() => _call.Function.Inputs
        .Concat(_whole.Draft.Inputs.Select(one => one.Input)).Where(input => !input.IsIfCompleted)
        .Select(input => Campaign.Read(input) is DataRef.Output output ? Scope.Find(output.Activity) : null)
        .OfType<Activity>().Concat(_whole.Draft.After);

    private IEnumerable<Activity> Reduce(CallItems items)
    {
        for (int level = 1; ; level++)
        {
            int size = items.PerFile * Batches.FanIn;
            Activity[] nodes = new Activity[Batches.SizeOf(items.Count, size)];
            for (int i = 0; i < nodes.Length; i++)
            {
                Argument range = items.Range(Scope, i * size, Math.Min(size, items.Count - (i * size)));
                string name = nodes.Length == 1 ? _whole.Name : $"{_whole.Name}.{level}.{i + 1}";
                yield return nodes[i] = Write(Copy(Scope, name), CallMode.Reduce, [range], items.Type);
            }

            if (nodes.Length == 1)
            {
                yield break;
            }

            items = new CallItems.Given(_call.ResultType, Array.ConvertAll(
                nodes, node => Reading(Scope, one => one.ReadResult(node.Name, _call.ResultType))));
        }
    }

    // The length is not known, so the tree has two levels.
    private Activity[] ReduceList()
    {
        string parts = $"{_whole.Name}.1";
        return
        [
            .. ForEachPart(parts, CallMode.ReducePart),
            Write(Copy(Scope, _whole.Name), CallMode.Reduce, [Reading(Scope, one => one.ReadFolder(parts))],
                _call.ItemType),
        ];
    }

    private Activity[] ForEachPart(string name, CallMode mode)
    {
        Activity split = Split(mode == CallMode.ReducePart ? 0
            : Batches.AreSingle(_whole.Draft) ? CampaignGraph.MaxActivities : Scope.Root.MapActivities);
        Output parts = split.Output[ValueFiles.Parts];
        Activity block = Scope.ForEachPart(name, parts, (body, item) =>
        {
            Argument items = Reading(body, one => one.ReadResult(
                item.Content, parts[$"{item.Stem}/{ValueFiles.Attachments}"], split.Name, _call.ItemType));
            Activity part = Copy(body, Scope.Find(PartName) is null ? PartName : $"{name}.{PartName}");
            return Write(part, mode, [items], _call.ItemType).Draft;
        });
        return [split, _call.KeepsSurvivors ? block.Survivors() : block];
    }

    // With no maximum, it makes as many parts as each has items.
    private Activity Split(int maxParts) => WithoutFunction(
            $"{_whole.Name}.split", CallMode.Split, _call.List!.Call.ValueType, _call.ItemType,
            Reading(Scope, one => one.AddFuture(_call.List)), maxParts)
        .Writes($"./{ValueFiles.Parts}");

    private Activity WithoutFunction(
        string name, CallMode mode, Type list, Type item, Argument items, int? parts = null)
    {
        Activity activity = new(Scope, new ActivityDraft(name, FunctionCalls.Plugin)
        {
            Arguments = [FunctionCalls.Program, $"{mode}".ToLowerInvariant()],
            StaysAtSite = _whole.Draft.StaysAtSite,
            ReleasesOutputs = _whole.Draft.ReleasesOutputs && mode != CallMode.Split,
            IsRepeatable = _whole.Draft.IsRepeatable,
        });
        Argument types = new(Scope);
        JsonObject call = new() { ["mode"] = $"{mode}", ["type"] = types.NameOf(list), ["item"] = types.NameOf(item) };
        if (parts is not null)
        {
            call["parts"] = parts;
        }

        _writer.Write(activity, call, types, [items], item);
        return activity;
    }

    private static Argument Reading(Campaign scope, Func<Argument, JsonNode> read)
    {
        Argument argument = new(scope);
        argument.Source = read(argument);
        return argument;
    }

    private static bool KeepsOnlyValue(ActivityDraft call) =>
        call is { OutputPatterns: [], Saved: [], Checkpoint: null, WorkingDirectory: null, OutputDirectory: null }
        and { StandardOutput: null, StandardError: null }
        && call.Outputs.Concat(call.OptionalOutputs)
            .All(output => output is $"./{ValueFiles.Value}" or $"./{ValueFiles.Attachments}");

    private Activity Copy(Campaign scope, string name) => new(scope, _whole.Draft.CopyAs(name));

    private Activity Write(Activity activity, CallMode mode, IReadOnlyList<Argument> arguments, Type? item)
    {
        // A partial result of a reduction may be a single item.
        if (mode is CallMode.Reduce or CallMode.ReducePart && activity.Name != _whole.Name)
        {
            activity.Draft.ReleasesOutputs = false;
        }

        Argument function = _call.Function;
        if (_call.Mode == CallMode.Map)
        {
            _call.DeclareOutputs(activity, [function, .. arguments]);
        }

        // Only an input can be optional, so the join needs an output to read, even one that is never written.
        if (_call.KeepsSurvivors && _call.ResultType == typeof(void))
        {
            activity.MayWrite($"./{ValueFiles.Value}");
        }

        if (_call.Python is { } python)
        {
            JsonObject call = _call.PythonFields!.DeepClone().AsObject();
            (call["mode"], call["function"]) = ($"{mode}", function.Source.DeepClone());
            _writer.WritePython(activity, python, call, function, arguments);
        }
        else
        {
            _writer.Write(activity, Describe(activity, mode, item), function, arguments);
        }

        _writer.Describe(activity, _call, arguments);
        return activity;
    }

    private JsonObject Describe(Activity activity, CallMode mode, Type? item)
    {
        Argument function = _call.Function;
        JsonObject call = new()
        {
            ["mode"] = $"{mode}",
            ["type"] = function.NameOf(_call.FunctionType),
            ["function"] = function.Source.DeepClone(),
        };
        if (_call.Culture is { } culture)
        {
            call["culture"] = culture.DeepClone();
        }

        if (item is not null)
        {
            call["item"] = function.NameOf(item);
        }

        if ((_call.HasAttachments || _call.ResultType == typeof(void)) && KeepsOnlyValue(activity.Draft))
        {
            call["scratch"] = true;
        }

        return call;
    }
}
