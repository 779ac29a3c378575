namespace Swarm.Model;

/// <summary>
/// Tells an author how to keep a file. A plain <c>Result(NAME)</c> suits only a step with one activity, so each kind of
/// step gets the form that works for it.
/// </summary>
internal static class ResultAdvice
{
    private const string Returned = "return its FileInfo for your program or a later step to read";
    private const string InEachItem = "put a Result($\"{item}/NAME\") into each item and write to its Path";

    /// <summary>How a function keeps a file that it writes.</summary>
    internal static string ForFunction(ActivitySpec call) => FunctionCalls.ModeOf(call) switch
    {
        CallMode.Call => $"{WriteTo($"a {ResultOf(call)}")}, or {Returned}",
        CallMode.Map => $"{(HasOwnItems(call) ? InEachItem : WriteTo("an Out(NAME)"))}, or {Returned}",
        _ => Returned,
    };

    /// <summary>How a command keeps a file that it writes.</summary>
    internal static string ForCommand(ActivitySpec command) => command switch
    {
        { Plugin: "map" } => "write it into a folder, and add .Writes(Result(FOLDER))",
        { Step: null } => "add .Writes(NAME)",
        _ => $"write it to a {ResultOf(command)}, or add .Writes(NAME)",
    };

    /// <summary>How the activities of one step avoid saving their results in one place.</summary>
    internal static string ForClash(ActivitySpec activity) => FunctionCalls.ModeOf(activity) switch
    {
        null or CallMode.Call => $"give each a place of its own, as in {ResultOf(activity)}",
        CallMode.Map when HasOwnItems(activity) => $"use Out(NAME) instead, or {InEachItem}",
        _ => "use Out(NAME) instead, of which each activity has its own",
    };

    private static string WriteTo(string file) => $"write to the Path of {file} that is made outside the function";

    // An item that another activity has computed cannot hold a Result.
    private static bool HasOwnItems(ActivitySpec map) =>
        map.GeneratedBy is null && !map.Inputs.Any(input => input.Ref is DataRef.Output);

    private static string ResultOf(ActivitySpec activity) =>
        activity.GeneratedBy is not null ? "Result($\"{file.Stem}/NAME\") or Result($\"{line.Key}/NAME\")"
        : (activity.Step ?? activity.Name) != activity.Name ? "Result($\"{key}/NAME\")" : "Result(NAME)";
}
