namespace Swarm.Sdk;

/// <summary>Lets an activity gather the outputs of those activities that completed.</summary>
public static class SurvivorExtensions
{
    /// <summary>
    /// All outputs of each activity, in a folder of its name, as inputs that are left out if it does not complete.
    /// </summary>
    public static IEnumerable<Input> Survivors(this IEnumerable<Activity> activities) =>
        activities.Select(activity => activity.Output).Survivors();

    /// <summary>
    /// Each output, in a folder that is named like its activity, as an input that is left out if that activity does not
    /// complete.
    /// </summary>
    public static IEnumerable<Input> Survivors(this IEnumerable<Output> outputs) =>
        outputs.Select(output => output.As(NameOf(output.Reference)).IfCompleted());

    /// <summary>Whether an input has the name that <see cref="Survivors(IEnumerable{Output})"/> gives it.</summary>
    internal static bool HasDefaultName(Input input) =>
        input.IsIfCompleted && Campaign.Read(input) is DataRef.Output output && input.Name == NameOf(output);

    /// <summary>The path at which a survivor's output is staged.</summary>
    internal static string NameOf(DataRef.Output output) =>
        output.Path.Length == 0 ? output.Activity : $"{output.Activity}/{output.BaseName}";
}
