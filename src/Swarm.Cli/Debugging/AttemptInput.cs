using Swarm.Model;

namespace Swarm.Cli.Debugging;

/// <summary>An input of an <see cref="AttemptSetup"/>.</summary>
/// <param name="Declared">Its source and its staged name.</param>
/// <param name="Files">Its files by their staged paths; null if the agent does not list this kind of source.</param>
/// <param name="AgentDirPaths">The paths below <c>@agentdir</c> of its files or folders, by their staged paths.</param>
/// <param name="Problem">Why the agent could not list its files; may be empty.</param>
internal sealed record AttemptInput(
    ActivityInput Declared, IReadOnlyList<OutputFile>? Files, IReadOnlyDictionary<string, string> AgentDirPaths,
    string Problem);
