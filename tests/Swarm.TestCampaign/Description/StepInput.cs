namespace Swarm.TestCampaign;

/// <summary>What a step reads. Its Nth input is staged as <c>in/N</c>.</summary>
/// <param name="From">A step's name, or one of the constants.</param>
/// <param name="Path">A file or folder there; empty for all outputs.</param>
internal sealed record StepInput(string From, string Path = "")
{
    /// <summary>The folder of the campaign file.</summary>
    internal const string Bundle = "@bundle";

    /// <summary>In a body: the file of a fan-out, or the previous round of a loop.</summary>
    internal const string Item = "@item";

    /// <summary>The file that fired a trigger. The reference finds it beside the campaign file.</summary>
    internal static StepInput TriggerFile { get; } = new(Bundle, "trigger-file");
}
