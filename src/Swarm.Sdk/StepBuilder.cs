using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>An activity of a step that has yet to get its command; see <see cref="Campaign.Step"/>.</summary>
public sealed partial class StepBuilder
{
    private readonly Campaign _campaign;
    private readonly string _step;
    private readonly string[] _keys;

    internal StepBuilder(Campaign campaign, string step, string[] keys) =>
        (_campaign, _step, _keys) = (campaign, step, keys);

    /// <summary>
    /// Adds the activity, with a Bash script that runs with <c>-euo pipefail</c>. What the script names is declared:
    /// activities, outputs and the user's files are its inputs, and each <see cref="StepFile"/> is an output. Other
    /// values are quoted, so each is one word; <c>{flags:raw}</c> inserts one as code.
    /// </summary>
    /// <remarks>
    /// A number is written without an exponent and a <c>TimeSpan</c> in seconds, unless it has a format as in
    /// <c>{p:e1}</c>. After a bare dollar sign, a value names a variable, so escape the sign to get it as text. A step
    /// is refused if a value could become shell code, as in arithmetic or as the delimiter of a here-document. A
    /// failure names its line, unless it is inside a function or the script has its own <c>ERR</c> trap. A script that
    /// fails and prints "No space left on device" counts as having found a full disk, and runs again even without
    /// <c>Retry</c>.
    /// </remarks>
    public Activity Bash(StepScript script) => Add(name => new ScriptBinder(_campaign).Add(name, script));

    /// <summary>Adds the activity, with a program and no shell: <c>Run("sort", "-o", Out("x"), input)</c>.</summary>
    /// <remarks>
    /// Give each file as an argument of its own. A file that is joined to other text, as in <c>of=FILE</c>, needs
    /// <c>Bash</c>, and so does a text that looks like a reference. For the folder <c>@outputdir</c>, pass
    /// <see cref="StepFile.OutputDir"/>. The arguments can have 1 MiB in all.
    /// </remarks>
    /// <param name="program">
    /// A name on the agent's <c>PATH</c>, or an absolute path there. Any other text, such as <c>./fit.sh</c> or
    /// <c>hpc://bin/fit</c>, is a data reference. That, or any other input, is fetched and made executable.
    /// </param>
    /// <param name="arguments">
    /// Values as in the script of <see cref="Bash"/>, which declare the same. Each is one argument, and a sequence is
    /// one for each of its items.
    /// </param>
    public Activity Run(object program, params object?[]? arguments)
    {
        object file = program is string text && text.Contains('/') && text[0] != '/' ? new Input(text) : program;
        return Add(name => new ProgramBinder(_campaign).Add(name, "shell", [file, arguments]));
    }

    /// <summary>Adds the activity, with a Python script: <c>Python("plot.py", table, Result("plot.png"))</c>.</summary>
    /// <remarks>
    /// Python 3.6 is enough, but before 3.8 the option <c>requires</c> needs setuptools. An imported package is sent
    /// with all of its files, and an input of the same name takes precedence.
    /// </remarks>
    /// <param name="script">The script, fetched into the working directory with the modules that it imports.</param>
    /// <param name="arguments">Its arguments, as for <see cref="Run"/>.</param>
    public Activity Python(Input script, params object?[]? arguments)
    {
        Activity activity = Add(name => new ProgramBinder(_campaign).Add(name, PythonStep.Plugin, [script, arguments]));
        activity.Draft.IsPythonStep = true;
        return activity;
    }

    /// <summary>Adds the activity, for any plugin. Set its options with <see cref="Activity.With"/>.</summary>
    /// <param name="plugin">The plugin's name, as <c>swarm plugin list</c> shows it.</param>
    /// <param name="arguments">
    /// Its arguments, as for <see cref="Run"/>. A file in the first place is made executable.
    /// </param>
    public Activity Plugin(string plugin, params object?[]? arguments) =>
        Add(name => new ProgramBinder(_campaign).Add(name, plugin, arguments));

    private Activity Add(Func<string, Activity> create)
    {
        using Lock.Scope turn = _campaign.Gate.EnterScope();
        IEnumerable<string> words =
            _keys.Select(key => string.Concat(key.Select(c => c is '/' or '\\' || char.IsControl(c) ? '_' : c)));
        string name = string.Join('-', words.Prepend(_step));
        Activity? other = _campaign.Find(name);
        if (other?.Campaign == _campaign && other.Draft is { SentAs: null, Keys: { } its } && its.SequenceEqual(_keys))
        {
            other.Draft.Repeats++;
        }

        Activity activity = create(name).InStep(_step);
        activity.Draft.Keys = _keys;
        activity.Draft.Problems = [.. activity.Draft.Problems, .. ProblemsOfKeys(other?.Draft)];
        return activity;
    }

    /// <summary>A step as its author has written it.</summary>
    internal static string Describe(string? step, IEnumerable<string> keys) =>
        $"Step({string.Join(", ", keys.Prepend(step ?? "").Select(word => $"\"{Printable.Of(word, 60)}\""))})";

    private IEnumerable<(string What, string Remedy)> ProblemsOfKeys(ActivityDraft? namesake)
    {
        if (_keys is [""])
        {
            yield return ("its only key is empty", "if it comes from a sheet, fill in the empty cell");
        }

        if (namesake is { SentAs: not null, Keys: { } same } && same.SequenceEqual(_keys))
        {
            string step = Describe(_step, _keys);
            yield return (
                $"its name is taken by another activity, because {step} is added again",
                $"give each a key that tells it apart, such as the variable of the loop: {step[..^1]}, i)");
        }

        if (namesake?.Keys is { } keys && !keys.SequenceEqual(_keys))
        {
            yield return (
                $"its name is taken by another activity, because {Describe(namesake.Step, keys)} and "
                    + $"{Describe(_step, _keys)} give the same name",
                "change one key: a name joins its keys with '-', and has '_' for '/'");
        }
    }
}
