namespace Swarm.Sdk.Authoring;

/// <summary>Lets a Python step run wherever a command can: any plugin that expects one gets <c>python3</c>.</summary>
internal static class PythonStep
{
    /// <summary>The plugin that runs it unless another is chosen.</summary>
    internal const string Plugin = "python";

    // Only the plugins for Python know these.
    private static readonly string[] s_options = ["python", "venv", "conda", "module", "requires"];

    /// <summary>Whether a draft is a Python step that needs nothing of its plugin but the interpreter.</summary>
    internal static bool IsCommand(ActivityDraft draft) =>
        draft is { IsPythonStep: true, Plugin: Plugin } && !s_options.Any(draft.Options.ContainsKey);

    /// <summary>The arguments of a draft for its plugin. Output is unbuffered, as with the Python plugin.</summary>
    internal static IReadOnlyList<string> ArgumentsOf(ActivityDraft draft)
    {
        bool isMap = draft.HasGrid || draft.Options.ContainsKey("count");
        bool takesScript = draft.Plugin is Plugin or "dask" or "parsl" && !isMap;
        return draft.IsPythonStep && !takesScript ? ["python3", "-u", .. draft.Arguments] : draft.Arguments;
    }
}
