using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>A value on its way to a call, with all that the call's activity has to declare for it.</summary>
/// <param name="scope">The campaign or body of the call.</param>
internal sealed class Argument(Campaign scope) : ValueSink
{
    private const int MaxInlineLength = 2048;
    private const int MaxNesting = 32;

    // It passes through one string.
    private const int MaxJsonBytes = 1_000_000_000;

    // Many calls may capture one large array. A fast hash notices a change, and spares the digest.
    private static readonly ConditionalWeakTable<Array, Tuple<int, string>> s_stored = [];

    private int _nesting;

    /// <summary>Its <see cref="Values.Source"/>.</summary>
    internal JsonNode Source { get; set; } = new JsonObject();

    internal HashSet<Input> Inputs { get; } = [];

    internal List<StepFile> Outputs { get; } = [];

    internal HashSet<Assembly> Assemblies { get; } = [];

    internal List<MethodInfo> Functions { get; } = [];

    internal HashSet<Future> Futures => field ??= [];

    /// <summary>The types that its JSON names, because they are not the declared ones.</summary>
    internal HashSet<Type> Tagged => field ??= [];

    /// <summary>Knows the objects in the values of its call; null once they are all written.</summary>
    internal AliasFinder? Aliases { get; set; }

    /// <summary>Receives the files of this machine that it names; null for nobody.</summary>
    internal FileVersions? Files { get; init; }

    /// <summary>The placeholders of the items of blocks that it mentions.</summary>
    internal HashSet<string> Items { get; } = [];

    /// <summary>The variables that its functions capture, each with its source.</summary>
    internal List<(string Name, string Source)> Captured { get; } = [];

    /// <summary>The static fields that are sent with its functions, each with its source.</summary>
    internal OrderedDictionary<FieldInfo, string> Statics => field ??= [];

    /// <summary>The user's files that its strings name.</summary>
    internal HashSet<NamedPath> Paths => field ??= [];

    /// <summary>The argument that consists of some others.</summary>
    internal static Argument Of(
        Campaign scope, IReadOnlyList<Argument> parts, Func<IEnumerable<JsonNode>, JsonNode> join)
    {
        Argument whole = new(scope);
        foreach (Argument part in parts)
        {
            whole.Inputs.UnionWith(part.Inputs);
            whole.Outputs.AddRange(part.Outputs);
            whole.Assemblies.UnionWith(part.Assemblies);
            whole.Functions.AddRange(part.Functions);
            whole.Items.UnionWith(part.Items);
            whole.Paths.UnionWith(part.Paths);
            foreach ((FieldInfo field, string source) in part.Statics)
            {
                whole.Statics.TryAdd(field, source);
            }
        }

        whole.Source = whole.Fit(join(parts.Select(part => part.Source.DeepClone())));
        return whole;
    }

    /// <summary>The source of a value as it is now, whatever its size.</summary>
    /// <exception cref="UnsendableException">It would not arrive as it is.</exception>
    internal JsonNode SourceOf(object? value, Type type)
    {
        using MemoryStream bytes = new();
        WrittenValue written;
        using (Utf8JsonWriter writer = new(new StreamBuffer(bytes, MaxJsonBytes), ValueContracts.WriterOptions))
        {
            written = Write(writer, value, type, Aliases);
        }

        Aliases!.Number(written);
        ReadOnlySpan<byte> json = bytes.GetBuffer().AsSpan(0, (int)bytes.Length);
        if (scope.Level > 0)
        {
            Items.UnionWith(Placeholders.Any.Matches(Encoding.UTF8.GetString(json)).Select(match => match.Value));
        }

        // Release 0.4.0 would ignore the static fields, but it refuses a graph.
        return Values.Source.OfJson(
            JsonNode.Parse(json, null, new JsonDocumentOptions { MaxDepth = int.MaxValue }),
            written.AliasesAt(),
            written.IsGraph || Statics.Count > 0);
    }

    /// <summary>The source itself, or a bundled file with it if it is too large for the log.</summary>
    internal JsonNode Fit(JsonNode source)
    {
        byte[] json = Encoding.UTF8.GetBytes(TextOf(source));
        return json.Length <= MaxInlineLength ? source
            : Values.Source.OfBundled(Read(GeneratedFiles.Write("value", append => append(json))));
    }

    internal static string TextOf(JsonNode json) => json.ToJsonString(ValueContracts.TextOptions);

    /// <summary>The name of a type, whose assemblies are then sent.</summary>
    internal string NameOf(Type type)
    {
        AddAssemblies(type);
        return TypeNames.Of(type);
    }

    /// <summary>Reads the value that an activity has written, and returns its source.</summary>
    internal JsonNode ReadResult(string activity, Type type) =>
        ReadResult(
            new Output(activity, ValueFiles.Value), new Output(activity, ValueFiles.Attachments), activity, type);

    /// <summary>The same for a value file of any name.</summary>
    internal JsonNode ReadResult(Output value, Output attachments, string name, Type type)
    {
        string folder = $"{ValueFiles.Results}/{name}";
        Inputs.Add(value.As($"{folder}/{ValueFiles.Value}"));
        Inputs.UnionWith(
            ValueContracts.MayHaveAttachments(type) ? [attachments.As($"{folder}/{ValueFiles.Attachments}")] : []);
        return Values.Source.OfResult($"{folder}/{ValueFiles.Value}");
    }

    /// <summary>Reads the results of a whole map, and returns their source.</summary>
    internal JsonNode ReadFolder(string activity)
    {
        Inputs.Add(new Output(activity).As($"{ValueFiles.Results}/{activity}"));
        return Values.Source.OfFolder($"{ValueFiles.Results}/{activity}");
    }

    /// <summary>Sends the code of the types that a call's result may hold without declaring them.</summary>
    internal void AddSubtypesOf(CallDraft call) =>
        Assemblies.UnionWith(ValueContracts.MayHaveSubtypes(call.ResultType) ? call.Assemblies : []);

    internal override bool MayAlias(Type type) => ValueContracts.MayHaveIdentity(type);

    internal override string AddType(Type type)
    {
        AddAssemblies(type);
        Tagged.Add(type);
        return base.AddType(type);
    }

    internal override JsonNode AddFuture(Future future)
    {
        CallDraft call = CallOf(future);
        Futures.Add(future);
        AddSubtypesOf(call);
        return call.Mode == CallMode.Map
            ? ReadFolder(future.Activity.Name) : ReadResult(future.Activity.Name, call.ResultType);
    }

    /// <exception cref="UnsendableException">The future cannot be seen from here.</exception>
    internal CallDraft CallOf(Future future) => scope.Scopes.Contains(future.Activity.Campaign) ? future.Call
        : throw new UnsendableException(
            $"'{Printable.Of(future.Activity.Name, 60)}' is in another campaign or in the body of a block",
            "pass its value after awaiting it, or the output of the block");

    internal override JsonNode AddFunction(Delegate function)
    {
        if (++_nesting > MaxNesting)
        {
            throw new UnsendableException("a lambda captures itself", "write a local function") { IsNamed = true };
        }

        // A host reads the fields first, because the comparer of a captured set may use them.
        JsonArray statics = function.Method.DeclaringType is null ? [] : CaptureStatics(function.Method);
        JsonObject described = Closures.Describe(
            function, NameOf, (name, value, type) => Capture(name, $"it captures '{name}'", value, type));
        if (statics.Count > 0)
        {
            described["statics"] = statics;
        }

        _nesting--;
        Functions.Add(function.Method);
        return described;
    }

    internal override string AddArray(Array array)
    {
        int hash = ValueHash.Of(array, array.GetType());
        if (!s_stored.TryGetValue(array, out Tuple<int, string>? stored) || stored.Item1 != hash)
        {
            stored = Tuple.Create(hash, GeneratedFiles.Write("value", append => NpyFile.Write(array, append)));
            s_stored.AddOrUpdate(array, stored);
        }

        return Read(stored.Item2);
    }

    internal override string AddFile(object file) => file switch
    {
        StepFile output => Declare(output),
        FileInfo info => AddFile(new UserFile(info.FullName)),
        PythonObject pickle => AddFile(new UserFile(pickle.Path)),
        UserFile user => Stage(user),
        Output output => Stage(output),
        _ => Stage((Input)file),
    };

    // The name of a file's folder often names its sample. The authority of a URL may have a password.
    private static string FolderFor(Input file)
    {
        string from = FileGroups.FolderOf(file);
        string folder = $"{ScriptInputs.Folder}/{Digest.Of(Encoding.UTF8.GetBytes(from)).ToString()[^8..]}";
        return (UserFiles.PathOf(from) ?? from).TrimEnd('/').Split('/') is not [_, "", _] and [.., [_, ..] name]
            && RefPath.IsPlain(name) ? $"{folder}/{name}" : folder;
    }

    // A field may hold a function that uses this field again.
    private JsonArray CaptureStatics(MethodInfo function)
    {
        JsonArray all = [];
        foreach (FieldInfo field in FunctionCode.Of(function).FieldsToSend.Where(one => Statics.TryAdd(one, "")))
        {
            string name = StaticSetting.NameOf(field);
            JsonNode source = Capture(
                name, $"it uses {StaticFields.NameOf(field)}", field.GetValue(null), field.FieldType);
            Statics[field] = TextOf(source);
            all.Add((JsonNode)new JsonObject
            {
                ["name"] = name,
                ["type"] = NameOf(field.DeclaringType!),
                ["field"] = field.Name,
                ["value"] = source,
            });
        }

        return all;
    }

    private JsonNode Capture(string name, string subject, object? value, Type type)
    {
        try
        {
            JsonNode source = Fit(SourceOf(value, type));
            Captured.Add((name, TextOf(source)));
            return source;
        }
        catch (UnsendableException bad) when (!bad.IsNamed)
        {
            throw new UnsendableException($"{subject}, but {bad.Reason}", bad.Remedy) { IsNamed = true };
        }
    }

    private void AddAssemblies(Type type)
    {
        Assemblies.Add(type.Assembly);
        TypeNames.Trust(type.Assembly);
        Array.ForEach(type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments, AddAssemblies);
    }

    private string Read(string bundled)
    {
        Inputs.Add(bundled);
        return bundled;
    }

    private string Declare(StepFile output)
    {
        Outputs.Add(output);
        return output.Name is ValueFiles.Value or ValueFiles.Attachments
            ? throw new UnsendableException($"its output is named '{output.Name}', like its value", "rename the file")
            : output.Name;
    }

    private string Stage(UserFile file)
    {
        Files?.Add(file is { IsReference: false, Parameter: null } ? file.Path : "");
        return Stage(file.ToInput() with { Name = null });
    }

    // A path depends only on its input, because the other items of its activity are not known yet.
    private string Stage(Input input)
    {
        input = input.WithoutImpliedName();
        ScriptInputs staged = new(scope, [input]);
        string path = staged.Add(input);
        string folder = Campaign.Read(input) is DataRef.Output || input.Name is not null ? "" : FolderFor(input);
        string Place(string name) => folder.Length == 0 ? name : folder + name[ScriptInputs.Folder.Length..];
        Inputs.UnionWith(staged.All.Select(one => one.As(Place(one.Name!))));
        return staged.Problems is [var (what, remedy), ..] ? throw new UnsendableException(what, remedy) : Place(path);
    }
}
