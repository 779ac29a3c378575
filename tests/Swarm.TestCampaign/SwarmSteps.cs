using System.Collections.Concurrent;
using Swarm.Sdk;
using Process = System.Diagnostics.Process;

namespace Swarm.TestCampaign;

/// <summary>Runs the steps of a described program with the public SDK.</summary>
internal sealed class SwarmSteps(ProgramDescription description) : IProgramSteps
{
    // The log keeps only smaller values.
    private const int LargeLength = 5000;

    private static readonly TimeSpan s_computeTime = TimeSpan.FromMilliseconds(30);

    private readonly Campaign _campaign = new("growing")
    {
        Detached = new() { On = description.Tag is null ? null : $"tag:{description.Tag}" },
    };

    private readonly string _notes =
        Path.Combine(description.Outside, $"{Guid.NewGuid():N}{ProgramDescription.NotesExtension}");

    private readonly ConcurrentDictionary<string, Future<string>> _futures = [];
    private readonly ConcurrentDictionary<string, Activity> _activities = [];

    public void Add(ProgramStep step)
    {
        File.WriteAllText(Path.Combine(description.Outside, $"{step.Name}.pid"), $"{Environment.ProcessId}");
        Activity activity = _activities[step.Name] = step.IsFunction ? Call(step) : Bash(step);
        if (description.Tag is { } tag && step.Roll("placed", 4) > 0)
        {
            activity.On($"tag:{tag}");
        }

        if (step.StartsOnce)
        {
            activity.AtMostOnce().Lease(TimeSpan.FromSeconds(15));
        }
    }

    public Task<string> ReadAsync(string step) =>
        _futures.GetValueOrDefault(step)?.GetAsync() ?? _activities[step].Output["out"].ReadTextAsync();

    public Task<IReadOnlyList<string>> ListAsync(string step) => _activities[step].Output["out"].ListAsync();

    public void Cancel(string step) => _activities[step].Cancel();

    public void Compute()
    {
        long start = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(start) < s_computeTime)
        {
            Thread.Yield();
        }
    }

    public string? CauseOf(Exception exception) => (exception as StepException)?.Activity;

    public IEnumerable<string> Arrange(IEnumerable<string> steps) => steps;

    public void Note(string step, string seen) => File.AppendAllText(_notes, $"{step} {seen}\n");

    private Activity Call(ProgramStep step)
    {
        string script = $"input=$0\n{ScriptOf(step)}\nprintf %s $value";
        int length = step.StartsOnce || step.Roll("large", 2) == 0 ? 0 : LargeLength;
        StepBuilder builder = _campaign.Step(step.Name);
        _futures[step.Name] = step.Input is null
            ? builder.Call(() => Run(script, "").PadRight(length))
            : builder.Call(input => Run(script, input.TrimEnd()).PadRight(length), _futures[step.Input]);
        return _futures[step.Name].Activity;
    }

    private Activity Bash(ProgramStep step)
    {
        string write = step.Files == 0 ? "echo $value > out"
            : $"mkdir out; for i in $(seq {step.Files}); do echo $value > out/$value$i; done";
        string script = $"input={(step.Input is null ? "" : "$(cat in)")}\n{ScriptOf(step)}\n{write}";
        Activity activity = _campaign.Step(step.Name).Bash(script).Writes("out");
        return step.Input is null ? activity
            : activity.Reads(_activities[step.Input].Output[Path.Join("out", step.InputFile)].As("in"));
    }

    // The different run times mix the order of completion. A test holds a step back while it harms something.
    private string ScriptOf(ProgramStep step) => $"""
        value=$(printf %s "{step.Name} {step.Argument} $input{(step.IsRandom ? "$RANDOM$RANDOM" : "")}" | sha256sum)
        value=$(cut -c-{ProgramStep.ValueLength} <<< $value)
        outside='{description.Outside}'
        echo "{step.Name} $value $SWARM_AGENT" >> "$outside/witness"
        touch "$outside/{step.Name}.reached"
        for i in $(seq 1200); do [ -e "$outside/{step.Name}.hold" ] || break; sleep 0.2; done
        sleep {(step.IsEndless ? "240" : $"0.{step.Roll("time", 3)}")}
        {(step.Fails ? "exit 3" : "")}
        """;

    private static string Run(string script, string input)
    {
        using Process bash = Process.Start(new System.Diagnostics.ProcessStartInfo("bash", ["-euc", script, input])
        {
            RedirectStandardOutput = true,
        })!;
        string value = bash.StandardOutput.ReadToEnd();
        bash.WaitForExit();
        return bash.ExitCode == 0 ? value : throw new InvalidOperationException($"exit code {bash.ExitCode}");
    }
}
