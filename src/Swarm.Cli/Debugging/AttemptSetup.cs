using Swarm.Model;

namespace Swarm.Cli.Debugging;

/// <summary>An attempt as it would run in a folder of this machine.</summary>
/// <param name="Spec">Its name, plugin, options, streams, expanded arguments and all variables but the host's.</param>
/// <param name="SecretVariables">The variables whose values are withheld.</param>
/// <param name="AgentDir">The full path of <c>@agentdir</c>.</param>
/// <param name="WorkingDir">The full path of <c>@workingdir</c>.</param>
/// <param name="OutputDir">The full path of <c>@outputdir</c>.</param>
/// <param name="Outputs">The full paths of its declared outputs.</param>
/// <param name="Inputs">Its inputs; one with many files is in several parts.</param>
/// <param name="Software">Its last recorded <see cref="RunFigures.Environment"/>.</param>
internal sealed record AttemptSetup(
    ActivitySpec Spec, IReadOnlyList<string> SecretVariables, string AgentDir, string WorkingDir, string OutputDir,
    IReadOnlyList<string> Outputs, IReadOnlyList<AttemptInput> Inputs, string Software);
