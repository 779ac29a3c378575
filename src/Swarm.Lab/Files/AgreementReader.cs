using Swarm.Formats.Yaml;

namespace Swarm.Lab.Files;

/// <summary>Reads the scheduling policy and the consensus rules of an experiment.</summary>
internal static class AgreementReader
{
    internal static string[] Keys { get; } = ["policy", "policyTimeout", "adviser", "agreement"];

    internal static AgreementSetup Read(YamlSection root)
    {
        AgreementSetup rules = PolicyReader.Read(root);
        YamlSection? section = root.Section("agreement");
        section?.Allow("mode", "seats", "depth", "deadAfter", "lossWait", "protocol");
        return rules with
        {
            Mode = section?.Choice("mode", AgreementSetup.Modes) ?? rules.Mode,
            Seats = section?.Whole("seats", 1, AgreementSetup.MaxSeats) ?? rules.Seats,
            Depth = section?.Whole("depth", 1, AgreementSetup.MaxDepth) ?? rules.Depth,
            DeadAfter = TimeoutOf(section, "deadAfter", "1.5s") ?? rules.DeadAfter,
            LossWait = TimeoutOf(section, "lossWait", "1s") ?? rules.LossWait,
            Protocol = section?.Whole("protocol", AgreementSetup.MinProtocol, AgreementSetup.MaxProtocol),
        };
    }

    private static TimeSpan? TimeoutOf(YamlSection? section, string key, string least) => section?.Parse<TimeSpan>(
        key,
        $"a duration from {least} to 1h",
        text => Fields.DurationOf(text) is { TotalHours: <= 1 } span && span >= Fields.DurationOf(least) ? span : null);
}
