using System.Globalization;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Runs the calls of one activity in its working directory, and writes their results.</summary>
internal sealed partial class CallRun
{
    private readonly ProcessState _process = new();
    private readonly FileVersions _inputs = new();
    private readonly FileVersions _fileInfos = new();
    private readonly FileVersions _named = new();
    private readonly AliasLinker _aliases = new();
    private readonly CodeContext _code;
    private readonly SentStatics _statics;
    private readonly ValueReader _reader;
    private readonly ResultWriter _writer;
    private readonly string _outputs;
    private readonly object? _service;
    private object? _created;
    private object? _item;
    private CallFolder? _folder;
    private CultureInfo? _culture;
    private ArgumentWatch? _arguments;
    private int _calls;
    private int _firstItem = 1;

    private CallRun(CodeContext code, object? service)
    {
        _service = service;
        (_code, TypeNames.Hosted, _statics) = (code, code, new(code.TypeOf));
        _outputs = Environment.GetEnvironmentVariable("SWARM_OUTPUTDIR") ?? code.Folder;
        (_reader, _writer) = (CreateReader(), new ResultWriter(_outputs, ValueFiles.Value));
    }

    /// <summary>The number of the item that a map has last called its function for.</summary>
    private int LastItem => _firstItem + _calls - 1;

    /// <summary>Runs the call that the variables of this process describe, and returns its exit code.</summary>
    internal static int Run(CodeContext code, AnswerStream? answer = null, object? service = null) =>
        Run(code, answer, service, out _);

    /// <summary>The same, which also gives the object if the call makes that of a service.</summary>
    internal static int Run(CodeContext code, AnswerStream? answer, object? service, out object? created)
    {
        created = null;
        code.Enter(Environment.CurrentDirectory);
        (CallRun run, TextWriter error) = (new(code, service), Console.Error);
        run._writer.Answer = answer;
        AppDomain.CurrentDomain.ProcessExit += RefuseExit;
        try
        {
            run.Run();
            created = run._created;
            return 0;
        }
        catch (Exception failure)
        {
            ExceptionReport.Write(failure, run._item, error);
            return 1;
        }
        finally
        {
            AppDomain.CurrentDomain.ProcessExit -= RefuseExit;
        }
    }

    // Otherwise a map would succeed with the results of only its first calls.
    private static void RefuseExit(object? sender, EventArgs unused)
    {
        if (Environment.ExitCode == 0)
        {
            Console.Error.WriteLine("The function has ended its process. Return instead of calling Environment.Exit.");
            Environment.ExitCode = 1;
        }
    }

    [GeneratedRegex(@"(?:%|\\u0025){2}([1-8]\.[a-z0-9]{1,6})(?:%|\\u0025){2}")]
    private static partial Regex Item();

    private static string FillItem(string json) =>
        !json.Contains("%%", StringComparison.Ordinal) && !json.Contains("\\u0025\\u0025", StringComparison.Ordinal)
            ? json
        : Item().Replace(json, match =>
            Environment.GetEnvironmentVariable(ItemMentions.VariableOf($"%%{match.Groups[1].Value}%%")) is { } value
                ? JsonEncodedText.Encode(value).Value : match.Value);

    private void Run()
    {
        LocalZone.Adopt(_code.Folder);
        JsonElement call = Variable(FunctionCalls.CallVariable);
        JsonElement[] arguments = [.. Variable(FunctionCalls.ArgumentsVariable).EnumerateArray()];
        CallMode mode = Enum.Parse<CallMode>(call.GetProperty("mode").GetString()!);
        Type type = _code.TypeOf(call.GetProperty("type").GetString()!);
        Type? item = call.TryGetProperty("item", out JsonElement name) ? _code.TypeOf(name.GetString()!) : null;
        if (mode == CallMode.Split)
        {
            Split([.. Source.Cast(Source.Read(arguments[0], type, _reader))], item!,
                call.GetProperty("parts").GetInt32());
            return;
        }

        if (mode == CallMode.Merge)
        {
            _writer.WriteList(Source.ItemsOf(arguments[0], item!, _reader), item!);
            return;
        }

        MethodInfo invoke = type.GetMethod(nameof(Action.Invoke))!;
        Type result = ValueContracts.ResultOf(invoke, mode is CallMode.Call or CallMode.Map);
        _culture = CallCulture.Read(call);
        AdoptCulture();
        _code.Statics.Begin(call);
        _writer.Scratch = call.TryGetProperty("scratch", out _) ? new(_code.Folder) : null;
        _folder = _writer.Scratch ?? (mode == CallMode.Call ? null : new(_code.Folder));
        _arguments = _service is not null ? null : WatchArguments(result, mode == CallMode.Call ? arguments : []);
        WatchNamedFiles(call);
        SharedFunction function = new(
            onCapture => ReadFunction(call.GetProperty("function"), type, onCapture),
            mode == CallMode.Call,
            _code.Captured);
        if (mode == CallMode.Call)
        {
            object?[] values =
                [.. arguments.Zip(invoke.GetParameters(), (one, to) => Source.Read(one, to.ParameterType, _reader))];
            object? value = Call(invoke, function.Current, values);
            if (_service is null && Environment.GetEnvironmentVariable(ServiceUse.Variable) is not null)
            {
                _created = value ?? throw new InvalidOperationException("The object of a service cannot be null.");
                return;
            }

            _writer.WriteValue(value, result);
            function.EndCall();
        }
        else
        {
            _firstItem = arguments is [_, var first] ? (int)Source.Read(first, typeof(int), new(""))! : 1;
            CallForItems(mode, invoke, function, OneByOne(Source.ItemsOf(arguments[0], item!, _reader), function));
        }

        _statics.RequireUnchanged();
        RequireFilesUnchanged(result);
        if (_service is not null)
        {
            // A service may keep processes, static fields and the settings of its process.
            return;
        }

        ChildProcesses.RequireNone();
        _process.Restore();
        string?[] warnings = [_code.Statics.End(call), FindLostWrite(), _arguments?.Warning];
        if (string.Join(" Also, ", warnings.OfType<string>()) is [_, ..] warning)
        {
            Console.Error.WriteLine($"{FunctionCalls.Warned}{warning}");
        }
    }

    // A function that computes a number may sort its array in place. But an object of the program's own class that came
    // from a future is probably meant to keep its state.
    private ArgumentWatch? WatchArguments(Type result, JsonElement[] sources) =>
        result == typeof(void) && _writer.Scratch is not null ? new((_, _) => true)
        : !result.IsPrimitive && result != typeof(string) && result != typeof(void) ? null
        : new((index, value) => index < sources.Length && sources[index].TryGetProperty("result", out _)
            && value?.GetType() is { IsArray: false, IsValueType: false } type
            && AssemblyLoadContext.GetLoadContext(type.Assembly) is CodeContext);

    private void WatchNamedFiles(JsonElement call)
    {
        string[] names = !call.TryGetProperty("files", out JsonElement source) ? []
            : (string[])Source.Read(source, typeof(string[]), new(_code.Folder))!;
        foreach (string path in names.Select(_reader.PathOf).SelectMany(path => !Directory.Exists(path) ? [path]
            : Directory.GetFileSystemEntries(path, "*", SearchOption.AllDirectories).Append(path)))
        {
            _named.Add(path);
            NoteFile(path, typeof(FileInfo));
        }
    }

    private string? FindLostWrite() => _named.FindChanged() is not { } name ? null
        : $"the function has changed '{Printable.Of(name, 80)}', which is only a copy of your file. To keep what it "
            + "writes, make a Result(PATH) outside the function and use its Path.";

    private object ReadFunction(JsonElement source, Type type, Action<string?, object?, Type> onCapture)
    {
        _aliases.Keep(0);
        _code.Captured.Begin();
        return Source.Read(
            source,
            type,
            _reader with { OnFile = NoteCaptured, OnCapture = onCapture, ReadVariable = _code.Captured.Read })!;
    }

    // An item may refer to captured objects, so it is read after the check of the call before it.
    private IEnumerable<object?> OneByOne(IEnumerable<object?> items, SharedFunction function)
    {
        int captured = _aliases.Count;
        foreach (object? item in items)
        {
            yield return item;
            function.EndCall();
            _aliases.Keep(captured);
        }
    }

    private void NoteFile(string path, Type type) => (type == typeof(StepFile) ? null : _folder)?.AddInput(path);

    private void NoteCaptured(string path, Type type)
    {
        NoteFile(path, type);
        _inputs.Add(type == typeof(StepFile) ? "" : path);
        _fileInfos.Add(type == typeof(FileInfo) ? path : "");
    }

    // Other calls would see the change. A function without a result has mistaken a FileInfo for its output.
    private void RequireFilesUnchanged(Type result)
    {
        if ((_calls > 1 ? _inputs : result == typeof(void) ? _fileInfos : null)?.FindChanged() is { } name)
        {
            throw new InvalidOperationException(
                $"A call has changed the captured file '{name}', which is an input. Write to a copy, or to a Result.");
        }
    }

    private void CallForItems(CallMode mode, MethodInfo invoke, SharedFunction function, IEnumerable<object?> items)
    {
        (CallFolder folder, Type result) = (_folder!, ValueContracts.ResultOf(invoke, mode == CallMode.Map));
        if (mode == CallMode.Map)
        {
            if (result == typeof(void))
            {
                foreach (object? item in items)
                {
                    MapOne(item);
                }
            }
            else
            {
                _writer.WriteList(items.Select(MapOne), result);
            }

            // A call that has its own activity may have written outputs, and its leftovers need no folder.
            if (LastItem > 1)
            {
                folder.Clear(LastItem);
            }

            return;
        }

        object?[] sum = items.Aggregate((object?[])[], (before, item) => before is [var left]
            ? [Call(invoke, function.Current, [folder.ClearExcept(left, result, _calls), item])] : [item]);
        if (mode == CallMode.ReducePart)
        {
            _writer.WriteList(sum, result);
            return;
        }

        _writer.WriteValue(
            sum is [var value] ? value
                : throw new InvalidOperationException("The list is empty. Reduce a list of at least one item."),
            result);

        object? MapOne(object? item)
        {
            folder.Clear(LastItem);
            object? mapped = Call(invoke, function.Current, [_item = item]);
            _item = null;
            return mapped;
        }
    }

    private object? Call(MethodInfo invoke, object function, object?[] values)
    {
        _process.Restore();
        AdoptCulture();
        _calls++;
        _arguments?.Begin(values, invoke);
        object? result =
            Await(invoke.Invoke(function, BindingFlags.DoNotWrapExceptions, null, values, null), invoke.ReturnType);
        _arguments?.End();
        return result;
    }

    // A call may change its copy.
    private void AdoptCulture()
    {
        if (_culture is not null)
        {
            CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = (CultureInfo)_culture.Clone();
        }
    }

    private ValueReader CreateReader() => new(_code.Folder)
    {
        ReadFunction = (described, type, reader) =>
        {
            _statics.Set(described, reader);
            return Closures.Create(described, type, _code.TypeOf, reader);
        },
        FillItem = FillItem,
        Service = _service,
        Given = Environment.GetEnvironmentVariable(FunctionCalls.ValuesVariable)?.Split('\n')
            .Select(line => line.Split(' ', 2)).ToDictionary(line => line[1], line => line[0]),
        Aliases = _aliases,
        OnFile = NoteFile,
    };

    private static object? Await(object? returned, Type type)
    {
        if (!type.IsAssignableTo(typeof(Task)))
        {
            return returned;
        }

        // The process has nothing else to do.
        Task task = (Task)returned!;
#pragma warning disable VSTHRD002 // See above.
        task.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        return type.GetProperty(nameof(Task<int>.Result))?.GetValue(task);
    }

    private JsonElement Variable(string name) => _reader.Parse(
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"{name} is not set."));

    // An empty list has one empty part, so that the map has a result.
    private void Split(object?[] items, Type item, int maxParts)
    {
        int size = maxParts > 0 ? Batches.SizeOf(items.Length, maxParts)
            : Math.Max(Batches.FanIn, (int)Math.Sqrt(items.Length));
        foreach ((int index, object?[] part) in items.Chunk(size).DefaultIfEmpty([]).Index())
        {
            string folder =
                Directory.CreateDirectory(Path.Combine(_outputs, ValueFiles.Parts, $"{index + 1}")).FullName;
            new ResultWriter(folder, $"{index + 1}.json").WriteList(part, item);
            if (ValueContracts.MayHaveAttachments(item))
            {
                Directory.CreateDirectory(Path.Combine(folder, ValueFiles.Attachments));
            }
        }
    }
}
