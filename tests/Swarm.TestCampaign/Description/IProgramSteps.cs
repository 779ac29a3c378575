namespace Swarm.TestCampaign;

/// <summary>Runs the steps of a <see cref="GrowingProgram"/>: in the swarm, or in the sequential reference.</summary>
internal interface IProgramSteps
{
    void Add(ProgramStep step);

    /// <summary>A text that begins with the value of a step.</summary>
    Task<string> ReadAsync(string step);

    Task<IReadOnlyList<string>> ListAsync(string step);

    void Cancel(string step);

    /// <summary>Keeps the program's thread busy for a moment, in which steps may end.</summary>
    void Compute();

    /// <summary>The step whose failure an exception reports; null for any other exception.</summary>
    string? CauseOf(Exception exception);

    /// <summary>The order in which to begin waiting for steps. The reference ends each wait at once.</summary>
    IEnumerable<string> Arrange(IEnumerable<string> steps);

    /// <summary>Records what the program has seen of a step.</summary>
    void Note(string step, string seen);
}
