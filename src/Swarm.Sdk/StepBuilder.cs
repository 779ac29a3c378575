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
    /// Adds the activity, with a Bash script as for <see cref="Campaign.Bash"/>. What the script names is declared:
    /// activities, outputs and the user's files are its inputs, and each <see cref="StepFile"/> is an output. Other
    /// values are quoted, so each is one word; <c>{flags:raw}</c> inserts one as code.
    /// </summary>
    public Activity Bash(StepScript script) => Add(name => new ScriptBinder(_campaign).Add(name, script));

    /// <summary>Adds the activity, with a program and no shell: <c>Run("sort", "-o", Out("x"), input)</c>.</summary>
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
        return Add(name => new ProgramBinder(_campaign).Add(name, "shell", file, arguments));
    }

    /// <summary>Adds the activity, with a Python script: <c>Python("plot.py", table, Result("plot.png"))</c>.</summary>
    /// <param name="script">The script, fetched into the working directory with the modules that it imports.</param>
    /// <param name="arguments">Its arguments, as for <see cref="Run"/>.</param>
    public Activity Python(Input script, params object?[]? arguments)
    {
        Activity activity = Add(name => new ProgramBinder(_campaign).Add(name, PythonStep.Plugin, script, arguments));
        activity.Draft.IsPythonStep = true;
        return activity;
    }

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
