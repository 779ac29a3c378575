namespace Swarm.Plugins;

/// <summary>What the parent of <c>podman run</c> needs to measure and end the container.</summary>
/// <param name="PidFile">The file that gets the process id of conmon.</param>
/// <param name="LimitBytes">The memory above which the container is killed; 0 if podman limits it.</param>
/// <param name="HasShell">Whether its first process is a shell that ends with the program.</param>
/// <param name="Removal">The command that removes it.</param>
internal sealed record ConmonSpec(string PidFile, long LimitBytes, bool HasShell, ProcessSpec Removal);
