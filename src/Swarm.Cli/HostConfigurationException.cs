namespace Swarm.Cli;

/// <summary>This host cannot run an agent as configured.</summary>
/// <param name="message">One line for each problem, with the remedy.</param>
/// <param name="inner">The underlying exception, if any.</param>
internal sealed class HostConfigurationException(string message, Exception? inner = null) : Exception(message, inner);
