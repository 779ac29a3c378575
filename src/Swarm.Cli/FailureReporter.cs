using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>Prints a failure and maps it to an exit code.</summary>
internal static class FailureReporter
{
    /// <summary>Prints a failure on standard error and returns the exit code.</summary>
    internal static int Report(Exception failure, Terminal terminal)
    {
        int code = CodeOf(failure);
        if (code != ExitCode.Interrupted)
        {
            terminal.WriteMessage(code == ExitCode.Bug
                ? $"swarm has a bug: {failure.GetType().Name}: {Printable.Of(failure.Message, 400)} "
                    + "Please report it, with the output that you get with SWARM_DEBUG=1."
                : $"swarm: {MessageOf(failure)}");
        }

        return code;
    }

    /// <summary>The exit code of a failure, including those that only occur when hosting an agent.</summary>
    internal static int CodeOf(Exception failure) => failure switch
    {
        HostConfigurationException or OptionsValidationException => ExitCode.HostUnfit,
        IOException { InnerException: AddressInUseException } => ExitCode.HostUnfit,
        AggregateException { InnerExceptions: [{ } only] } => CodeOf(only),
        _ => ExitCode.Of(failure),
    };

    private static string MessageOf(Exception failure) => failure switch
    {
        UnauthorizedAccessException denied => DeniedAccess.Describe(denied),
        IOException { InnerException: UnauthorizedAccessException denied } =>
            $"{failure.Message}\n{DeniedAccess.Describe(denied)}",
        _ => failure.Message,
    };
}
