using Microsoft.Extensions.Options;

namespace Swarm.Agent.Configuration;

/// <summary>Checks an agent's configuration and reports every problem with its key.</summary>
public sealed class AgentOptionsValidator : IValidateOptions<AgentOptions>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, AgentOptions options)
    {
        (string Key, string Allowed, bool IsWrong)[] rules =
        [
            ("port", "0 to 65535", options.Port is < 0 or > ushort.MaxValue),
            ("metrics.port", "1 to 65535, other than 'port',",
                options.Metrics.Port is < 1 or > ushort.MaxValue || options.Metrics.Port == options.Port),
            ("metrics.listen", "an IP address", HostPort.ReadAddress(options.Metrics.Listen) is null),
            ("cores", "more than 0, up to 100000", options.Cores is not (> 0 and <= 100_000)),
            ("memoryMib", "0 or more", options.MemoryMib is < 0 or > long.MaxValue >> 20),
            ("gpus", "0 or more", options.Gpus < 0),
            ("instruments", $"a list of names of {InstrumentUse.NameRule}",
                !options.Instruments.All(InstrumentUse.IsName)),
            ("speed", "more than 0, up to 1000", options.Speed is not (> 0 and <= 1000)),
            ("grace", "0 or more", options.Grace < TimeSpan.Zero),
            ("agreement.policy", "any policy but llm, which only 'swarm policy set' selects,",
                options.Agreement.Policy == Core.Policies.PolicyKind.Llm),
            ("fabric.transferSlots", "1 or more", options.Fabric.TransferSlots < 1),
            ("fabric.linkTransfers", "1 or more", options.Fabric.LinkTransfers < 1),
            ("fabric.linkBytesPerSecond", "65536 or more", options.Fabric.LinkBytesPerSecond < 65_536),
            ("pool.name", "1 to 32 letters and digits", !options.Pool.HasName),
            ("pool.backupEvery", "1 second or more", options.Pool.BackupEvery < TimeSpan.FromSeconds(1)),
            ("pool.backupKeep", "1 or more", options.Pool.BackupKeep < 1),
            ("pool.backupFolder", "an absolute path", !Path.IsPathRooted(options.Pool.BackupFolder ?? "/")),
        ];
        string[] problems =
        [
            .. rules.Where(rule => rule.IsWrong)
                .Select(rule => $"The setting '{rule.Key}' is out of range; {rule.Allowed} is allowed."),
            .. options.GetAllowProblems().Concat(options.GetAdvertiseProblems()).Concat(options.GetRelayProblems())
                .Concat(options.Agreement.GetProblems())
                .Concat(options.Lab.GetProblems(options.Name))
                .Concat(options.Webhooks.GetProblems())
                .Concat(options.Movers.GetProblems())
                .Concat(options.Execution.GetProblems())
                .Concat(options.Peers.GetProblems())
                .Concat(options.Workers.GetProblems())
                .Concat(options.Adviser.GetProblems())
                .Concat(options.Pool.GetProblems()).Select(problem => $"The setting {problem}."),
        ];
        return problems.Length > 0 ? ValidateOptionsResult.Fail(problems) : ValidateOptionsResult.Success;
    }
}
