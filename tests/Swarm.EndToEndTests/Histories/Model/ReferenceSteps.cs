using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Computes each step of a program at once, as in an undisturbed run.</summary>
/// <param name="ends">The steps in the order of their first ends in the swarm's log, which is free.</param>
/// <param name="draws">For each step with a random value, the one that a run of the program has seen.</param>
/// <param name="interrupted">The steps that start at most once, and have failed with their harmed agent.</param>
internal sealed class ReferenceSteps(
    List<string> ends, IReadOnlyDictionary<string, string> draws, IReadOnlySet<string> interrupted) : IProgramSteps
{
    private readonly Dictionary<string, Result> _results = [];
    private readonly List<string> _notes = [];
    private readonly HashSet<string> _seenFailures = [];

    internal IReadOnlyDictionary<string, Result> Results => _results;

    /// <summary>What the program has seen, in order.</summary>
    internal IReadOnlyList<string> Notes => _notes;

    /// <summary>The state in which the campaign ends.</summary>
    internal ActivityState State =>
        _results.Any(one => one.Value.State == ActivityState.Failed && !_seenFailures.Contains(one.Key))
            ? ActivityState.Failed : ActivityState.Completed;

    public void Add(ProgramStep step)
    {
        Result? input = step.Input is null ? null : _results[step.Input];
        string value = step.IsRandom
            ? draws.GetValueOrDefault(step.Name, "not-seen")
            : ProgramStep.Hash($"{step.Name} {step.Argument} {input?.Value}");
        _results[step.Name] = step switch
        {
            _ when input is { State: not ActivityState.Completed } =>
                new(step, value, ActivityState.Skipped, input.Cause),
            { IsEndless: true } => new(step, value, ActivityState.Canceled, step.Name),
            _ when step.Fails || (step.StartsOnce && interrupted.Contains(step.Name)) =>
                new(step, value, ActivityState.Failed, step.Name),
            _ => new(step, value, ActivityState.Completed, null),
        };
    }

    public Task<string> ReadAsync(string step) => _results[step].Cause is { } cause
        ? Task.FromException<string>(new InvalidDataException(cause)) : Task.FromResult(_results[step].Value);

    public Task<IReadOnlyList<string>> ListAsync(string step) => Task.FromResult<IReadOnlyList<string>>(
        [.. Enumerable.Range(1, _results[step].Step.Files).Select(number => $"{_results[step].Value}{number}")]);

    public void Cancel(string step) => _results[step] = _results[step] with { IsUnwanted = true };

    public void Compute()
    {
        // No step of the reference can end meanwhile.
    }

    public string? CauseOf(Exception exception)
    {
        string? cause = (exception as InvalidDataException)?.Message;
        _seenFailures.UnionWith(cause is null ? [] : [cause]);
        return cause;
    }

    public IEnumerable<string> Arrange(IEnumerable<string> steps) => steps.OrderBy(step => (uint)ends.IndexOf(step));

    public void Note(string step, string seen) => _notes.Add($"{step} {seen}");

    /// <summary>How a step ends, and the step whose failure or cancellation a wait for it reports.</summary>
    internal sealed record Result(ProgramStep Step, string Value, ActivityState State, string? Cause)
    {
        /// <summary>Whether the program has canceled it, which may have come before its start or its end.</summary>
        internal bool IsUnwanted { get; init; }
    }
}
