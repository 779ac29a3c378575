using System.CommandLine;
using Swarm.Cli.Help;
using Swarm.Cli.Insight;
using Swarm.Cli.Local;
using Swarm.Plugins;

namespace Swarm.Cli;

/// <summary>
/// The command tree: command groups and their subcommands. The native program's tree lacks those that load code
/// or use a large library.
/// </summary>
internal static class SwarmCommands
{
    internal static RootCommand Create(CommandBinder binder)
    {
        binder.CompleteAgents();
        RootCommand root = new("Swarm runs scientific workflows on one machine or on many")
        {
            binder.Output,
            binder.Agent,
        };
        AddAll(
            root,
            ManagedRuntime.IsPresent ? Setup.InitCommand.Create(binder) : null,
            ManagedRuntime.IsPresent ? Setup.InviteCommand.Create(binder) : null,
            ManagedRuntime.IsPresent ? Setup.JoinCommand.Create(binder) : null,
            binder.WithLocal(StatusCommand.Create(binder)),
            Group(
                "agent", "Start, stop and inspect agents",
                Agent.StartCommand.Create(binder),
                binder.WithLocal(Agent.StopCommand.Create(binder), LocalUse.Manage),
                binder.WithLocal(Agent.StatusCommand.Create(binder), LocalUse.Manage),
                binder.WithLocal(Agent.ListCommand.Create(binder)),
                Agent.RestartCommand.Create(binder),
                Agent.DrainCommand.Create(binder),
                Agent.RetireCommand.Create(binder),
                binder.WithLocal(Agent.LogsCommand.Create(binder), LocalUse.Manage),
                Agent.EvictCommand.Create(binder),
                Agent.PardonCommand.Create(binder),
                ManagedRuntime.IsPresent ? Agent.DoctorCommand.Create(binder) : null,
                ManagedRuntime.IsPresent ? Agent.SchemaCommand.Create(binder) : null,
                ServeCommand.Create(binder)),
            Group(
                "campaign", "Create, run and monitor campaigns",
                ManagedRuntime.IsPresent ? Campaign.NewCommand.Create(binder) : null,
                ManagedRuntime.IsPresent ? Pegasus.ConvertCommand.Create(binder) : null,
                binder.WithLocal(Campaign.RunCommand.Create(binder), LocalUse.Write),
                binder.WithLocal(Campaign.PlanCommand.Create(binder)),
                binder.WithLocal(Campaign.ListCommand.Create(binder)),
                binder.WithLocal(Campaign.ShowCommand.Create(binder)),
                binder.WithLocal(Campaign.SourceCommand.Create(binder)),
                binder.WithLocal(Campaign.WatchCommand.Create(binder)),
                binder.WithLocal(Campaign.LogsCommand.Create(binder)),
                binder.WithLocal(Campaign.CancelCommand.Create(binder)),
                binder.WithLocal(Campaign.DeleteCommand.Create(binder)),
                binder.WithLocal(Campaign.PinCommand.Create(binder, pins: true)),
                binder.WithLocal(Campaign.PinCommand.Create(binder, pins: false)),
                binder.WithLocal(Campaign.RetentionCommand.Create(binder), LocalUse.Write),
                binder.WithLocal(Campaign.RetryCommand.Create(binder), LocalUse.Write),
                ManagedRuntime.IsPresent ? binder.WithLocal(Campaign.ExportCommand.Create(binder)) : null),
            Group(
                "activity", "List, inspect, approve and cancel the activities of a campaign",
                binder.WithLocal(Activity.ListCommand.Create(binder)),
                binder.WithLocal(Activity.ShowCommand.Create(binder)),
                binder.WithLocal(Activity.ExplainCommand.Create(binder)),
                binder.WithLocal(Activity.CancelCommand.Create(binder)),
                binder.WithLocal(Activity.ApprovalCommand.Create(binder, approves: true)),
                binder.WithLocal(Activity.ApprovalCommand.Create(binder, approves: false)),
                binder.WithLocal(Activity.LogsCommand.Create(binder)),
                ManagedRuntime.IsPresent ? binder.WithLocal(Activity.DebugCommand.Create(binder)) : null),
            Group(
                "data", "Move data in and out of the swarm",
                binder.WithLocal(Data.GetCommand.Create(binder)),
                binder.WithLocal(Data.ListCommand.Create(binder)),
                binder.WithLocal(Data.PutCommand.Create(binder), LocalUse.Write),
                Data.CopiesCommand.Create(binder),
                binder.WithLocal(Data.RemoveCommand.Create(binder)),
                binder.WithLocal(Data.GcCommand.Create(binder)),
                binder.WithLocal(Data.LocateCommand.Create(binder)),
                binder.WithLocal(Data.TransfersCommand.Create(binder))),
            Group(
                "worker", "Lend an agent the cores of other nodes",
                Worker.GroupCommand.CreateAdd(binder), Worker.GroupCommand.CreateSet(binder),
                Worker.GroupCommand.CreateRemove(binder),
                Worker.StartCommand.Create(binder), Worker.TokenCommand.Create(binder),
                Worker.ListCommand.Create(binder), Worker.TokenCommand.CreateRevoke(binder)),
            Group(
                "trigger", "Start campaigns for new files or on a schedule",
                ManagedRuntime.IsPresent ? Trigger.AddCommand.Create(binder) : null,
                ManagedRuntime.IsPresent ? Trigger.AddCommand.CreateUpdate(binder) : null,
                Trigger.ListCommand.Create(binder),
                Trigger.OrderCommand.CreatePause(binder), Trigger.OrderCommand.CreateResume(binder),
                Trigger.RetryCommand.Create(binder),
                Trigger.OrderCommand.CreateRemove(binder)),
            Group(
                "site", "Link this swarm to others, so that they delegate activities to each other",
                Site.InviteCommand.Create(binder), Site.LinkCommand.Create(binder), Site.ListCommand.Create(binder),
                Site.SetCommand.Create(binder), Site.UnlinkCommand.Create(binder)),
            Group(
                "pool", "Replicate, inspect, back up and restore the swarm's log",
                Pool.StatusCommand.Create(binder), Pool.ReplicateCommand.CreateReplicate(binder),
                Pool.ReplicateCommand.CreateReplace(binder), Pool.BackupCommand.CreateBackup(binder),
                Pool.BackupCommand.CreateRestore(binder), Pool.SnapshotCommand.Create(binder),
                Pool.RecoverCommand.Create(binder), Pool.LostCommand.Create(binder)),
            Group(
                "policy", "Show and set the scheduling policy",
                binder.WithLocal(Policy.ShowCommand.Create(binder)),
                binder.WithLocal(Policy.SetCommand.Create(binder), LocalUse.Write)),
            Group(
                "overlay", "Inspect and benchmark the ring overlay",
                Overlay.ShowCommand.Create(binder),
                ManagedRuntime.IsPresent ? Overlay.BenchCommand.Create(binder) : null),
            !ManagedRuntime.IsPresent ? null : Group(
                "lab", "Run failure-injection experiments, or a test swarm with simulated network latency",
                Lab.RunCommand.Create(binder), Lab.CompareCommand.Create(binder), Lab.NodeCommand.Create(binder),
                Lab.ServePolicyCommand.Create(binder),
                Lab.StartCommand.Create(binder), Lab.StopCommand.Create(binder)),
            Group(
                "plugin", "List and check an agent's plugins",
                binder.WithLocal(Plugin.ListCommand.Create(binder)),
                binder.WithLocal(Plugin.CheckCommand.Create(binder))),
            Group(
                "ca", "Manage the certificate authority and the certificates of agents and users",
                Ca.InitCommand.Create(binder), Ca.UserCommand.Create(binder), Ca.TokenCommand.Create(binder),
                Ca.JoinCommand.Create(binder), Ca.DelegateCommand.Create(binder), Ca.ReadmitCommand.Create(binder),
                Ca.ListCommand.Create(binder), Ca.RevokeCommand.Create(binder), Ca.RotateCommand.Create(binder),
                Ca.SaveCommand.Create(binder), Ca.RestoreCommand.Create(binder)),
            !ManagedRuntime.IsPresent ? null : Group(
                "pegasus", "Provide the commands of Pegasus, for its scripts and notebooks",
                Pegasus.Commands.SetupCommand.Create(binder), Pegasus.Commands.ExecCommand.Create(binder)),
            ManagedRuntime.IsPresent ? Completion.CompletionCommand.Create(binder) : null,
            ManagedRuntime.IsPresent ? Mcp.McpCommand.Create(binder) : null);
        IEnumerable<(string, Command)> insight =
            ManagedRuntime.IsPresent ? DashboardCommands.Create(binder).Concat(AnalysisCommands.Create(binder)) : [];
        foreach ((string group, Command command) in insight.Concat(ProvenanceCommands.Create(binder)))
        {
            (group.Length == 0 ? root : root.Subcommands.Single(noun => noun.Name == group)).Add(command);
        }

        return HelpWithExamples.AddTo(root);
    }

    private static Command Group(string name, string description, params Command?[] subcommands) =>
        AddAll(new Command(name, description), subcommands);

    private static Command AddAll(Command group, params Command?[] subcommands)
    {
        foreach (Command subcommand in subcommands.OfType<Command>())
        {
            group.Add(subcommand);
        }

        return group;
    }
}
