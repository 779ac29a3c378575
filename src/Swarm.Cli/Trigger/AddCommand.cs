using System.CommandLine;
using Swarm.Cli.Campaign;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Trigger;

/// <summary>
/// <c>swarm trigger add</c> and <c>update</c>: run a campaign program once, and store its campaign as a template.
/// </summary>
internal static class AddCommand
{
    // The source is null for an update, which keeps it.
    private sealed record Options(
        string Name,
        TriggerSettings? Source,
        Func<TriggerSettings, DateTimeOffset, TriggerSettings> WithLimits,
        FileInfo File,
        IReadOnlyList<string> Arguments,
        IReadOnlyList<string> Warnings,
        bool HasFixedPaths);

    internal static Command Create(CommandBinder binder) => Create(
        binder, new("add", "Start a campaign for each new file, data set or batch, or on a schedule"), isUpdate: false);

    internal static Command CreateUpdate(CommandBinder binder) => Create(
        binder, new("update", "Replace a trigger's template; no file is dropped or fires again"), isUpdate: true);

    private static Command Create(CommandBinder binder, Command command, bool isUpdate)
    {
        Argument<string> name = new("NAME") { Description = "Name of the trigger; its campaigns' ids begin with it" };
        Argument<FileInfo> file =
            new("FILE") { Description = "Campaign file in C#, which runs now to make the template" };
        Argument<string[]> arguments = ProgramArguments.Create();
        TriggerOptions when = new();
        LimitOptions limits = new(isUpdate);
        Option<bool> fixedPaths = new(FixedPaths.Flag)
        {
            Description = "Accept steps that write to the same destination for every new file",
        };
        Array.ForEach<Argument>([name, file, arguments], command.Add);

        // An update knows them only to refuse them; otherwise they would go to the program.
        Array.ForEach(when.All, option => option.Hidden = isUpdate);
        foreach (Option option in when.All.Concat(limits.All).Append(fixedPaths))
        {
            command.Add(option);
        }

        return binder.Bind(
            PipelineFlags.AddTo(command),
            parsed =>
            {
                FileInfo named = parsed.GetRequiredValue(file);
                IReadOnlyList<string> warnings = ProgramArguments.NearMisses(parsed, arguments, named);
                if (isUpdate && Array.Find(when.All, one => parsed.GetResult(one) is { Implicit: false }) is { } given)
                {
                    throw new FormatException($"An update cannot change {given.Name}. Leave it out, or add a trigger.");
                }

                return new Options(
                    parsed.GetRequiredValue(name),
                    isUpdate ? null : when.Read(parsed, parsed.GetRequiredValue(name)),
                    limits.Read(parsed),
                    CampaignLaunch.Checked(named, id: null).Extension == ".cs" ? named : throw new FormatException(
                        $"'{named}' is not a C# file. A trigger needs a campaign program, such as campaign.cs."),
                    parsed.GetValue(arguments) ?? [],
                    warnings,
                    parsed.GetValue(fixedPaths));
            },
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(options.Warnings);
        IReadOnlyList<AgentAddress> agents = context.LocateAll();
        CampaignLaunch launch =
            CampaignLaunch.Of(options.File, CampaignNotice.PlanMode, null, options.Arguments, agents) with
            {
                IsForTrigger = true,
            };
        using CampaignProgram program = await CampaignProgram.StartAsync(launch, context, cancellationToken);
        Task pump = program.PumpAsync(cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await program.NextAsync(cancellationToken);
        await program.WaitAsync(cancellationToken);
        await pump;
        if (received is not var (notice, bytes))
        {
            return ProgramExitReporter.WithoutCampaign(program, options.File, context);
        }

        CampaignGraph graph = CampaignBytes.Decode(bytes);
        LocalFile[] files = new CampaignFolder(options.File.DirectoryName!).FilesOf(graph);
        using SwarmClient client = SwarmClient.Connect(agents);
        TriggerSettings settings = options.Source ?? await ReadSettingsAsync(client, options.Name, cancellationToken);
        settings = options.WithLimits(settings, context.Time.GetUtcNow());
        if (settings.Folder.Length > 0 && !options.HasFixedPaths)
        {
            FixedPaths.RequireNone(graph);
        }

        // The source is left out, because the record is stored again with every campaign of the trigger.
        LaunchRecord record = new() { CommandLine = LaunchRequests.CommandLineOf(context.Pipeline) };
        FrozenCampaign template =
            LaunchRecorder.With(new(graph, bytes, files), record);
        (TriggerStatus trigger, IReadOnlyList<string> warnings) =
            await client.Triggers.AddAsync(settings, template, isUpdate: options.Source is null, cancellationToken);
        context.Terminal.WriteMessage(notice.Bounds);
        context.Terminal.Warn([.. notice.Warnings, .. warnings]);
        context.Output.Write(TriggerReports.Of(trigger));
        return ExitCode.Done;
    }

    private static async Task<TriggerSettings> ReadSettingsAsync(
        SwarmClient client, string name, CancellationToken cancellationToken) =>
        (await client.Triggers.ListAsync(cancellationToken)).FirstOrDefault(one => one.Settings.Name == name)?.Settings
        ?? throw new SwarmException(
            ErrorCode.UnknownCampaign,
            $"you have no trigger '{Printable.Of(name, 60)}'; 'swarm trigger list' shows the names");
}
