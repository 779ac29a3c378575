using System.Reflection;
using System.Text.Json.Nodes;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Python;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>A call, a map or a reduction, with its values as they were when it was added to the campaign.</summary>
internal sealed class CallDraft
{
    private readonly Campaign _scope;
    private readonly Delegate? _function;
    private readonly Type[] _parameters;
    private readonly FileVersions _files = new();
    private CallItems? _items;
    private Future? _list;

    /// <summary>A C# function. One that keeps its result makes the object of a service.</summary>
    internal CallDraft(Campaign scope, CallMode mode, Delegate function, Type functionType, bool keepsResult = false)
    {
        NestedSteps.RefuseInFunctionHost();
        (_scope, Mode, _function, FunctionType) = (scope, mode, function, functionType);
        MethodInfo signature = functionType.GetMethod(nameof(Action.Invoke))!;
        _parameters = [.. signature.GetParameters().Select(parameter => parameter.ParameterType)];
        ResultType =
            keepsResult ? typeof(void) : ValueContracts.ResultOf(signature, mode is CallMode.Call or CallMode.Map);
        Function = Describe();
        CheckResult();
    }

    private CallDraft(Campaign scope, CallMode mode, PythonCall python, Type[] parameters)
    {
        NestedSteps.RefuseInFunctionHost();
        (_scope, Mode, Python, _parameters, ResultType) = (scope, mode, python, parameters, python.ResultType);
        (FunctionType, Function) = (typeof(void), new(scope) { Files = _files, Aliases = new() });
        CheckResult();
    }

    internal CallMode Mode { get; }

    /// <summary>Its C# method; null for a Python function.</summary>
    internal MethodInfo? Method => _function?.Method;

    /// <summary>Its Python function; null for a C# one.</summary>
    internal PythonCall? Python { get; }

    /// <summary>What the Python host needs to know of it; null for a C# function.</summary>
    internal JsonObject? PythonFields { get; private set; }

    internal string Label => Python?.Label ?? Closures.LabelOf(Method!);

    /// <summary>The function's type at the step, which agrees with its futures. Its own may take base types.</summary>
    internal Type FunctionType { get; }

    /// <summary>The type of the result of one call; <c>void</c> for none.</summary>
    internal Type ResultType { get; }

    /// <summary>The type as which its future's value is written.</summary>
    internal Type ValueType => Mode == CallMode.Map ? ResultType.MakeArrayType() : ResultType;

    /// <summary>The type of item that its function takes.</summary>
    internal Type ItemType => _parameters[0];

    internal Argument Function { get; }

    /// <summary>The formats of the program's culture; null for the invariant ones.</summary>
    internal JsonObject? Culture { get; } = CallCulture.Describe();

    internal List<Argument> Arguments { get; } = [];

    /// <summary>The assemblies that its function, its arguments and its items name.</summary>
    internal IEnumerable<Assembly> Assemblies => Arguments.Append(Function).SelectMany(one => one.Assemblies);

    /// <summary>Its items; null for a single call, and if they are those of <see cref="List"/>.</summary>
    internal CallItems? Items => _list is null || FollowsMap(_list.Call) ? _items : null;

    /// <summary>The list whose length is known only when it has been computed; null for none.</summary>
    internal Future? List => Items is null ? _list : null;

    /// <summary>Whether its map completes with the results of the calls that succeeded.</summary>
    internal bool KeepsSurvivors { get; private set; }

    /// <summary>Whether the failure of one of its calls must leave the others their results.</summary>
    internal bool FailsSingly { get; private set; }

    /// <summary>Whether it is a map whose value is that of its join, which alone knows its activities.</summary>
    internal bool IsReadFromJoin => Mode == CallMode.Map && (KeepsSurvivors || Items is null);

    internal bool WritesFiles => Function.Outputs.Count > 0 || Items is CallItems.Given { WritesFiles: true };

    /// <summary>The user's folders whose files its result may name.</summary>
    internal NamedPath[] Listed
    {
        get;
        private set => field = value is [] || ResultType == typeof(void) || !ValueContracts.MayHaveText(ResultType)
            ? [] : value;
    } = [];

    /// <summary>What cannot be sent, each with its remedy.</summary>
    internal List<(string What, string Remedy)> Problems { get; } = [];

    /// <summary>Whether a result can have large arrays, files or aliases.</summary>
    internal bool HasAttachments { get; private set; }

    internal static CallDraft OfPython(Campaign scope, PythonCall python)
    {
        CallDraft call = new(scope, CallMode.Call, python, [.. python.Values.Select(PythonCall.TypeOf)]);
        call.Function.Source = Source.OfEach([]);
        return call.WithArguments(python.Values).DescribePython(item: null);
    }

    /// <summary>A map. Its further arguments take the place of a C# function's captured variables.</summary>
    internal static CallDraft OfPython(Campaign scope, PythonCall python, object items)
    {
        CallDraft call = new(scope, CallMode.Map, python, [PythonCall.ItemTypeOf(items)]);
        Argument shared = call.Function;
        call.Try("its arguments: ", () => shared.Source = shared.Fit(
            Source.OfEach(python.Values.Select(value => SourceOf(shared, value, PythonCall.TypeOf(value))))));
        return call.WithItems(items).DescribePython(call.ItemType);
    }

    internal CallDraft WithArguments(object?[] values)
    {
        AliasFinder aliases = new(Function.Aliases);
        for (int i = 0; i < values.Length; i++)
        {
            Argument argument = new(_scope) { Files = _files, Aliases = aliases };
            Try(
                $"argument {i + 1}: ",
                () => argument.Source = argument.Fit(SourceOf(argument, values[i], _parameters[i])));
            argument.Aliases = null;
            Arguments.Add(argument);
        }

        Function.Aliases = null;
        Listed = FindPaths([Function, .. Arguments]);
        return this;
    }

    /// <param name="items">A future, or a sequence of values or futures.</param>
    internal CallDraft WithItems(object items)
    {
        _items = new CallItems.Given(ItemType, []);
        Try("its items: ", () => (_items, _list) = items switch
        {
            Future future => (new Argument(_scope).CallOf(future).Mode == CallMode.Map
                ? new CallItems.Mapped(future.Activity.Draft) : (CallItems?)null, (Future?)future),
            _ => (new CallItems.Given(ItemType, [.. Source.Cast(items).Select(ItemOf)]), null),
        });
        Function.Aliases = null;
        Listed = FindPaths([Function, .. (_items as CallItems.Given)?.All ?? []]);
        if (_list is not null)
        {
            Function.AddSubtypesOf(_list.Call);
        }

        if (Problems.Count == 0 && items is Future list && Function.Futures.Contains(list)
            && ValueContracts.MayHaveIdentity(ItemType))
        {
            Problems.Add((
                "it captures the future of its own items, where == would not find its copy of an item",
                "map over their indexes"));
        }

        Problems.AddRange(
            from secret in _scope.Root.Parameters?.Secrets ?? []
            where Items is CallItems.Given given && given.Mention(secret.Value)
            select ($"its items hold '{secret.Name}', and names and errors show them", "let the function capture it"));
        if (Problems.Count == 0 && Mode == CallMode.Reduce && Items is { Count: 0 })
        {
            Problems.Add(("it has no items to combine", "reduce a list of at least one item"));
        }

        return this;
    }

    /// <summary>An item is also lost with its call in an earlier map, so those calls fail singly too.</summary>
    internal void KeepSurvivors()
    {
        KeepsSurvivors = true;
        for (CallDraft? map = this; map is not null; map = map.Items is null ? null : map._list?.Call)
        {
            map.FailsSingly = true;
        }
    }

    /// <summary>Declares the value and the files that one of its activities writes.</summary>
    internal void DeclareOutputs(Activity activity, IEnumerable<Argument> arguments)
    {
        activity.Draft.Outputs.AddRange(ResultType == typeof(void) ? [] : [$"./{ValueFiles.Value}"]);
        activity.MayWrite(HasAttachments ? [$"./{ValueFiles.Attachments}"] : []);
        activity.Writes((StepFile[])[.. arguments.SelectMany(argument => argument.Outputs)]);
    }

    /// <summary>
    /// The variables and files that have changed since it was added. The author may have meant either value: the old
    /// one of a loop's counter, or the new one of a list that was filled later.
    /// </summary>
    internal IEnumerable<(string What, string Remedy)> FindChanges() =>
        _files.FindChanged() is { } file
            ? [($"its file '{Printable.Of(file)}' has changed since the step was added", "give each version a name")]
        : Problems.Count > 0 || Function.Captured.Count == 0 ? []
        : ChangesIn(Describe()).Take(1).Select(subject => (
            $"{subject}, which has changed since the step was added",
            "pass it as an argument, or copy it to a variable that keeps its value"));

    private static JsonNode SourceOf(Argument argument, object? value, Type type) => value switch
    {
        Future future when !type.IsInstanceOfType(future) => argument.AddFuture(future),
        ServiceDraft service => Source.OfService(service.Host.Name),
        FutureList list => Source.OfEach(list.Futures.Select(argument.AddFuture)),
        _ => argument.SourceOf(value, type),
    };

    private IEnumerable<string> ChangesIn(Argument now) =>
    [
        .. now.Statics.Except(Function.Statics).Concat(Function.Statics.Except(now.Statics))
            .Select(one => $"it uses {StaticFields.NameOf(one.Key)}"),
        .. now.Captured.Except(Function.Captured).Select(variable => $"it captures '{variable.Name}'"),
    ];

    // The number of a map's survivors is known only later, so they are a computed list unless this can skip items too.
    private bool FollowsMap(CallDraft map) =>
        map is { Mode: CallMode.Map, Items: not null } && (!map.KeepsSurvivors || KeepsSurvivors);

    private Argument ItemOf(object? value)
    {
        Argument item = new(_scope) { Files = _files, Aliases = new(Function.Aliases) };
        item.Source = SourceOf(item, value, ItemType);
        item.Aliases = null;
        Function.Assemblies.UnionWith(item.Assemblies);
        Function.Tagged.UnionWith(item.Tagged);
        return item;
    }

    private NamedPath[] FindPaths(Argument[] values) => Python is null
        ? PathFinder.AddTo(_scope, values, _files, _list) : PathFinder.AddFilesTo(values, _files);

    private CallDraft DescribePython(Type? item)
    {
        Try("", () => PythonFields = Python!.Describe(item, Arguments.Append(Function).SelectMany(one => one.Tagged)));
        return this;
    }

    private void CheckResult() => Try(
        "its result: ",
        () => HasAttachments = ResultType != typeof(void) && ValueContracts.MayHaveAttachments(ResultType));

    private Argument Describe()
    {
        Argument function = new(_scope) { Files = _files, Aliases = new() };
        Try("", () =>
        {
            NestedSteps.Refuse(_function!.Method);
            function.Source = function.Fit(function.SourceOf(_function, FunctionType));
        });
        return function;
    }

    private void Try(string subject, Action send)
    {
        try
        {
            send();
        }
        catch (UnsendableException bad)
        {
            Problems.Add((subject + bad.Reason, bad.Remedy));
        }
    }
}
