using System.CommandLine;
using Swarm.Cli.Configuration;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent doctor</c>: checks the host and lists every effective setting with its source.</summary>
internal static class DoctorCommand
{
    private const uint DefaultWaitSeconds = 600;
    private const uint MaxWaitSeconds = 30 * 86_400;

    /// <summary>The command's options.</summary>
    internal sealed record Options(AgentCommandLine CommandLine, BatchJobCheck? Batch = null);

    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<string?> batch = new("--batch")
        {
            Description = "Also run a job of this batch system, such as slurm, to check the compute nodes",
            HelpName = "system",
        };
        Option<string[]> with = new("--with")
        {
            Description = "An option of that job, such as account=lab42 (repeatable)",
            HelpName = "name=value",
        };
        Option<uint?> wait = new("--wait")
        {
            Description = $"Seconds to wait for that job before it is canceled (default {DefaultWaitSeconds})",
        };
        Command command = new("doctor", "Check this host and show an agent's effective settings") { batch, with, wait };
        flags.AddTo(command);
        BatchJobCheck? ReadBatch(ParseResult parsed) => parsed.GetValue(batch) is { } system
            ? new BatchJobCheck(
                system,
                parsed.GetValue(with) ?? [],
                TimeSpan.FromSeconds(Math.Min(parsed.GetValue(wait) ?? DefaultWaitSeconds, MaxWaitSeconds)))
            : parsed.GetValue(with) is [_, ..] || parsed.GetValue(wait) is not null
                ? throw new FormatException("--with and --wait describe a batch job. Add --batch, as in --batch slurm.")
                : null;
        return binder.Bind(command, parsed => new Options(flags.Read(parsed), ReadBatch(parsed)), RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        (ResolvedAgentConfig config, DoctorFinding[] ofService) = Resolve(options.CommandLine, context);
        context.Terminal.Warn(
            config.Settings.Notes.Concat(RememberedSettings.NotesOn(config.Settings))
                .Select(note => note.TrimEnd('.')));
        IReadOnlyList<DoctorFinding> ofHost = await new HostChecks(config, context).RunAsync(cancellationToken);
        IReadOnlyList<DoctorFinding> ofJob =
            options.Batch is { } job ? await job.RunAsync(config, context, cancellationToken) : [];
        DoctorFinding[] findings = [.. ofService, .. ofHost, .. ofJob];
        context.Output.Write(new Report()
            .Table("checks", "checks", Grid.Of(
                findings,
                new Column<DoctorFinding>("check", "check", f => Cell.Of(f.Check)),
                new("verdict", "status", f => Cell.Of(f.VerdictText, f.Verdict)),
                new("finding", "finding", f => Cell.Of(f.What) with { IsEssential = f.Verdict != Tone.Good },
                    Rank: Rank.High)))
            .Table("settings", "settings", Grid.Of(
                Settings(config.Settings),
                new Column<Setting>("key", "setting", s => Cell.Of(KnownKeys.YamlOf(s.Key)), Rank: Rank.Whole),
                new("value", "value", s => Cell.Of(s.Value ?? "", s.Place == Default ? Tone.Faint : Tone.Plain)),
                new("source", "source", s => Cell.Of(s.Place, s.Place == Default ? Tone.Faint : Tone.Plain))))
            .WithQuiet(findings.Where(finding => finding.IsFatal).Select(finding => finding.Check)));

        // The settings push the checks off the screen.
        foreach (DoctorFinding one in context.Form == OutputForm.Table
            ? ofHost.Where(finding => finding.Verdict == Tone.Bad).Concat(ofJob) : [])
        {
            context.Terminal.WriteMessage($"{one.Check}: {one.VerdictText}: {one.What}");
        }

        return findings.Any(finding => finding.IsFatal) ? ExitCode.HostUnfit : ExitCode.Done;
    }

    private const string Default = "by default";

    // A service sees none of the shell's variables, so its settings are read again without them.
    private static (ResolvedAgentConfig, DoctorFinding[]) Resolve(AgentCommandLine commandLine, CommandContext context)
    {
        ResolvedAgentConfig config = ResolvedAgentConfig.Resolve(commandLine, context);
        if (ServiceCheck.Find(config, context) is not { } service)
        {
            return (config, []);
        }

        KeyValuePair<string, string>[] shell = ResolvedAgentConfig.Variables();
        service.Enter();
        IEnumerable<Setting> identity = config.Settings.Effective.Where(one => one.Key is "Name" or "State");
        config = ResolvedAgentConfig.Resolve(commandLine with { Flags = [.. commandLine.Flags, .. identity] }, context);
        return (config, [service.Compare(shell, AgentHost.OptionsOf(config.Settings.Configuration))]);
    }

    /// <summary>All settings, including those left at their defaults.</summary>
    private static IEnumerable<Setting> Settings(AgentSettings settings)
    {
        HashSet<string> set = new(settings.Effective.Select(setting => setting.Key), StringComparer.OrdinalIgnoreCase);
        DefaultValues defaults = new(AgentHost.Options);
        return settings.Effective
            .Select(one => one.Key.EndsWith(":Proxy", StringComparison.Ordinal)
                && one.Value?.Split('@') is [_, .., var at]
                ? one with { Value = $"{Model.ExportRedactor.Hidden}@{at}" } : one)
            .Concat(settings.Keys.Where(key => !key.Contains('*') && !set.Contains(key))
                .Select(key => new Setting(key, defaults.Of(key), SettingSource.File, Default)))
            .OrderBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase);
    }
}
