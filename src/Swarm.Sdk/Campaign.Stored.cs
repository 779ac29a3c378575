using System.Collections;
using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

// The log holds the programs of triggers and detached campaigns in compiled form, and they bind to these methods when
// they run. No source can call them: the compiler refuses it, and shows the spelling with steps.
public sealed partial class Campaign
{
    private static JsonSerializerOptions CollectionOptions =>
        field ??= new() { IncludeFields = true, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Bash(script)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Bash(string name, string script, Input? program = null) =>
        Shell(name, StrictMode + script.Replace("\r\n", "\n", StringComparison.Ordinal), program, "/bin/bash");

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Run(program, arguments)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Shell(string name, string line, Input? script = null, string? shell = null) => shell is null
        ? AddStored(name, "shell", ShellWords.Split(line), script)
        : AddStored(name, "shell", [line], script).With(ShellOption, shell);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Run(program, arguments)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Run(string name, params string[] argv) => Plugin(name, "shell", argv);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Python(script, arguments)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Python(string name, Input script, params string[] arguments) =>
        Workflow(name, PythonStep.Plugin, script, arguments);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Run(program, arguments).By(\"map\")", error: true)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Map(string name, string line, Input? script = null, string engine = "map") =>
        AddStored(name, engine, ShellWords.Split(line), script);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Python(script, arguments).By(\"dask\"), or Snakemake or Cwl", error: true)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Workflow(string name, string engine, Input file, params string[] arguments) =>
        AddStored(name, engine, [Read(file)?.ToString() ?? file.Reference, .. arguments], file);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Call(method, arguments)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Function(string name, Input program, string method, params object[] arguments)
    {
        string folder = program.Name ?? (Read(program) is { } reference ? ActivityInput.Of(reference).Name : "");
        folder = (folder.Length > 0 ? folder : program.Reference.Split('/')[^1]).TrimEnd('/');
        IEnumerable<string> words = arguments.Select(argument => argument is IEnumerable and not string
            ? JsonSerializer.Serialize(argument, CollectionOptions)
            : string.Create(CultureInfo.InvariantCulture, $"{argument}"));
        return Plugin(name, "function", [$"{folder}/{folder.Split('/')[^1]}.dll", method, .. words]).Reads(program);
    }

    /// <summary>Only for stored programs.</summary>
    [Obsolete("write Step(name).Plugin(plugin, arguments)", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Plugin(string name, string plugin, params string[] arguments) =>
        AddStored(name, plugin, arguments, null);

    /// <summary>Only for stored programs.</summary>
    [Obsolete("await the step's result, and use C#'s if", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity If(
        string name, Output condition, Func<Campaign, Activity> then, Func<Campaign, Activity>? otherwise = null) =>
        AddBlock(
            new Expansion(ExpansionKind.Condition, name),
            condition,
            Body(then),
            otherwise is null ? null : Body(otherwise));

    /// <summary>Only for stored programs.</summary>
    [Obsolete("await each round's result in a C# loop", error: true), EditorBrowsable(EditorBrowsableState.Never)]
    public Activity Repeat(string name, Activity start, int max, Func<Campaign, LoopRound, Output> body)
    {
        Campaign inner = new(Name, null, File) { Parent = this, PreviousName = Placeholders.PreviousOf(Level + 1) };
        DataRef.Output until = body(inner, new LoopRound(inner.Level)).Reference;
        return AddBlock(
            new Expansion(ExpansionKind.Loop, name) { MaxItems = max, Round = 1, Previous = start.Name, Until = until },
            null,
            new BodyDraft(inner, until.Activity)).After(start);
    }

    private Activity AddStored(string name, string plugin, IReadOnlyList<string> arguments, Input? script)
    {
        ActivityDraft draft = new(name, plugin) { Arguments = arguments };
        if (script is { } input)
        {
            draft.Inputs.Add(new InputDraft(input, IsScript: true));
        }

        return Add(draft);
    }
}
