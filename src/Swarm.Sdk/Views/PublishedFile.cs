namespace Swarm.Sdk.Views;

/// <summary>An output file and its location.</summary>
/// <param name="Activity">The activity that produced it.</param>
/// <param name="Agent">The agent that holds it.</param>
/// <param name="Reference">The declared output.</param>
/// <param name="Path">Its absolute path on that agent.</param>
/// <param name="File">Its name, size and digest.</param>
public sealed record PublishedFile(string Activity, string Agent, string Reference, string Path, OutputFile File);
