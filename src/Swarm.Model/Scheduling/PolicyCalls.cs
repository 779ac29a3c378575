namespace Swarm.Model.Scheduling;

/// <summary>Counts calls to a custom policy or a language model, for the results of an experiment.</summary>
/// <param name="Callee">A method of <see cref="IPolicy"/>, or <see cref="Model"/>.</param>
/// <param name="Count">The number of calls.</param>
/// <param name="Fallbacks">How many of them left the decision to the default policy.</param>
/// <param name="Cause">Why the first of those did.</param>
internal sealed record PolicyCalls(string Callee, long Count, long Fallbacks, string Cause)
{
    internal const string Model = "the model";

    /// <summary>What the model answered, if this is one call to it.</summary>
    public ModelAnswer? Answer { get; init; }

    /// <summary>What calls to <see cref="IPolicy.Choose"/> returned.</summary>
    public IReadOnlyList<PolicyChoice> Choices { get; init; } = [];

    internal static PolicyCalls Of(ModelAnswer answer) =>
        new(Model, 1, answer.Problem.Length > 0 ? 1 : 0, answer.Detail) { Answer = answer };
}
