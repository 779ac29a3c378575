using System.Reflection;
using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Python;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Writes a call into the variables and inputs of an activity.</summary>
/// <param name="problems">Receives what is wrong with the code, once for a whole campaign.</param>
/// <param name="warnings">Receives what may mean something else in a function.</param>
internal sealed class CallWriter(List<CampaignProblem> problems, List<string> warnings)
{
    private readonly Dictionary<string, CodeBundle> _bundles = [];
    private readonly StaticFields _statics = new(problems, warnings);
    private readonly CallSource _source = new();
    private readonly OutsideVersions _outside = new();
    private readonly CallWarnings _warnings = new(problems, warnings);
    private readonly Dictionary<object[], CallKeys> _keys = new(EqualityComparer<object[]>.Create(
        (one, other) => one!.SequenceEqual(other!), all => all.Aggregate(0, HashCode.Combine)));

    private LocalZone? _zone;

    /// <summary>Begins a further part of an open campaign, whose program has run on since the last.</summary>
    internal void BeginPart() => _statics.Doubt();

    /// <param name="activity">The activity.</param>
    /// <param name="call">The fields of <see cref="FunctionCalls.CallVariable"/>.</param>
    /// <param name="function">What those fields refer to.</param>
    /// <param name="arguments">The arguments, or the one list of items.</param>
    /// <param name="values">The types of the values that it reads without giving them to a function.</param>
    internal void Write(
        Activity activity, JsonObject call, Argument function, IReadOnlyList<Argument> arguments, params Type[] values)
    {
        Argument[] all = [function, .. arguments];
        MethodInfo[] functions = [.. all.SelectMany(one => one.Functions)];
        CodeBundle? code = BundleOf(all.SelectMany(one => one.Assemblies));
        KeyValuePair<FieldInfo, string>[] sent = [.. all.SelectMany(one => one.Statics).DistinctBy(one => one.Key)];
        CallKeys? keys =
            code is null ? null : KeysOf(code, [.. functions.Distinct()], values, [.. sent.Select(one => one.Key)]);

        // The bundle has the assemblies of these fields already.
        if (keys is not null
            && _statics.Describe(keys.Reach, new Argument(activity.Campaign).NameOf) is [_, ..] statics)
        {
            call["statics"] = statics;
        }

        (string described, string given, Argument named) = WriteValues(activity, call, all);

        // The process of a service has its code and its time zone already.
        bool needsCode = activity.Draft.Service?.Use.IsCall != true;
        _zone ??= new();
        if (needsCode)
        {
            _zone.AddTo(activity);
        }

        if (code is not null)
        {
            CallKey key = keys!.Next([described, given, _zone.RulesName], functions)
                .WithOutside(_outside.Of(all.SelectMany(one => one.Paths)));
            activity.Env(FunctionCalls.CodeVariable, code.Key + HostFor(sent, call["culture"]))
                .Reads(needsCode ? code.Inputs : []).Env(CallKey.Variable, $"{key}");
            _warnings.Check(activity, keys.Reach, [described, given], named.Paths.Select(one => one.Text).ToHashSet());
        }
    }

    /// <summary>The same for a Python function. Its modules are inputs, so reuse compares their content.</summary>
    internal void WritePython(
        Activity activity, PythonCall python, JsonObject call, Argument function, IReadOnlyList<Argument> arguments)
    {
        Argument[] all = [function, .. arguments];
        python.AddCode(activity);
        (string described, string given, _) = WriteValues(activity, call, all);
        CallKey key = new(CodeNode.DigestOf(new(described + given)).Short, PythonStep.Plugin, "");
        activity.Env(CallKey.Variable, $"{key.WithOutside(_outside.Of(all.SelectMany(one => one.Paths)))}");
    }

    /// <summary>Adds what <c>activity show</c> and the dashboard say of a call that has been written.</summary>
    internal void Describe(Activity activity, CallDraft call, IReadOnlyList<Argument> arguments)
    {
        // Without a key, the code could not be read, and the campaign is refused.
        if (activity.Draft.Environment.ContainsKey(CallKey.Variable))
        {
            string[] secrets = [.. activity.Campaign.Root.Parameters?.Secrets.Select(one => one.Value) ?? []];
            activity.Env(CallDetails.Variable, TextOf(_source.Describe(call, arguments, secrets)));
        }
    }

    // The first of the values is the function.
    private static (string Call, string Arguments, Argument Named) WriteValues(
        Activity activity, JsonObject call, Argument[] values)
    {
        if (activity.Draft.Service?.Use.Previous is [_, ..] previous)
        {
            // A call after another one is another call.
            call["after"] = previous;
        }

        Argument named = PathStager.Stage(activity, call, values);
        string described = TextOf(call);
        string given = TextOf(new JsonArray([.. values.Skip(1).Select(one => one.Source.DeepClone())]));
        activity.Env(FunctionCalls.CallVariable, described).Env(FunctionCalls.ArgumentsVariable, given)
            .Reads(WithoutNested([.. values.Append(named).SelectMany(one => one.Inputs).Distinct()]));
        foreach (string item in values.SelectMany(one => one.Items))
        {
            activity.Env(ItemMentions.VariableOf(item), item);
        }

        return (described, given, named);
    }

    // Escaped, no text of the user's looks like a reference, a path of the agent or the item of a block.
    private static string TextOf(JsonNode json) => Argument.TextOf(json)
        .Replace("/", "\\/", StringComparison.Ordinal).Replace("%", "\\u0025", StringComparison.Ordinal);

    // Other static values or formats get another warm host, whose caches and compiled code know nothing of these.
    private static string HostFor(KeyValuePair<FieldInfo, string>[] sent, JsonNode? culture)
    {
        string values = $"{string.Concat(sent.Select(one => (one.Key.MetadataToken, one.Value)))}{culture}";
        return values is "" ? "" : $"-{CodeNode.DigestOf(new(values)).Short}";
    }

    // A folder of an activity's outputs brings the files in it.
    private static IEnumerable<Input> WithoutNested(Input[] inputs)
    {
        HashSet<string?> names = [.. inputs.Select(input => input.Name)];
        return inputs.Where(input => Campaign.Read(input) is not DataRef.Output
            || !RefPath.WithFolders(input.Name ?? "").Skip(1).Any(names.Contains));
    }

    private CallKeys KeysOf(CodeBundle code, MethodInfo[] functions, Type[] values, FieldInfo[] sent)
    {
        object[] roots = [code, .. functions, .. values, .. sent];
        if (!_keys.TryGetValue(roots, out CallKeys? keys))
        {
            keys = _keys[roots] = new(new(code.Graph, functions, values, sent), code);
            _statics.RefuseHandOvers(_keys.Values.Select(one => one.Reach));
        }

        return keys;
    }

    private CodeBundle? BundleOf(IEnumerable<Assembly> used)
    {
        Assembly[] roots = [.. used.Distinct().OrderBy(assembly => assembly.FullName, StringComparer.Ordinal)];
        string key = string.Join('\n', roots.Select(assembly => assembly.ManifestModule.ModuleVersionId));
        try
        {
            if (!_bundles.TryGetValue(key, out CodeBundle? bundle))
            {
                bundle = _bundles[key] = new CodeBundle(roots);
                warnings.AddRange(bundle.Warning is { } warning && !warnings.Contains(warning) ? [warning] : []);
            }

            return bundle;
        }
        catch (UnsendableException bad)
        {
            problems.Add(new CampaignProblem(null, bad.Reason, bad.Remedy));
            return null;
        }
    }
}
