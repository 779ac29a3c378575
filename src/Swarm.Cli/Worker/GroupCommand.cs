using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using static Swarm.Cli.Worker.StartOptions;

namespace Swarm.Cli.Worker;

/// <summary><c>swarm worker add</c>, <c>set</c> and <c>remove</c>: the groups whose jobs an agent submits.</summary>
internal sealed class GroupCommand
{
    private readonly Argument<string> _name = new("NAME") { Description = "The group's name, such as cpu" };
    private readonly Option<string?> _by = Text("--by", "SYSTEM", "The batch system (default: the one that is here)");
    private readonly Option<string?> _cores = Text("--cores", "N", "Cores per node (default: all in Slurm, else 1)");
    private readonly Option<string?> _memory =
        Text("--memory", "SIZE", "Memory per node, such as 64GiB (default: the cores' share in Slurm, else none)");
    private readonly Option<string?> _gpus = Text("--gpus", "N", "GPUs per node (default: 0)");
    private readonly Option<string?> _nodes = Text("--nodes", "N", "Nodes per allocation (default: 1)");
    private readonly Option<string?> _min = Text("--min", "N", "Allocations to keep without work (default: 0)");
    private readonly Option<string?> _max = Text("--max", "N", "The most allocations at a time (default: 1)");
    private readonly Option<string?> _walltime =
        Text("--walltime", "DURATION", "How long an allocation lasts (default: 1h, or the partition's lower limit)");
    private readonly Option<string?> _idle = Text("--idle", "DURATION", "How long it stays without work (default: 5m)");
    private readonly Option<string[]> _with = new("--with")
    {
        Description = "An option of its jobs, such as partition=gpu or account=lab42. KEY= removes one",
        HelpName = "KEY=VALUE",
    };

    private readonly Option<string?> _exclude =
        Text("--exclude", "NODE,...", "Adds Slurm nodes to leave out; '' clears the list");
    private readonly Option<string?> _launcher =
        Text("--launcher", "WORDS", "What starts a program once on each node (default: srun in Slurm)");
    private readonly Option<string?> _owner = Text("--owner", "USER", "Give it only this user's work");
    private readonly Option<bool?> _secrets = new("--secrets") { Description = "Give it activities that use secrets" };
    private readonly Option<bool?> _kept = new("--kept-data") { Description = "Give it data that stays at the site" };

    internal static Command CreateAdd(CommandBinder binder) => new GroupCommand().Create(
        binder, "add", "Add a group of workers, whose batch jobs the agent submits while work waits");

    internal static Command CreateSet(CommandBinder binder) =>
        new GroupCommand().Create(binder, "set", "Change some settings of a group. The others keep their values");

    internal static Command CreateRemove(CommandBinder binder) =>
        new GroupCommand().Create(binder, "remove", "Remove a group. Its running attempts finish first");

    internal static Grid GridOf(IReadOnlyList<WorkerGroupSettings> groups) => Grid.Of(
        groups,
        new Column<WorkerGroupSettings>("group", "group", one => Cell.Of(one.Name)),
        new("by", "by", one => Cell.Of(one.By)),
        new("nodes", "nodes", one => Cell.Of(one.Nodes ?? 0), IsNumber: true),
        new("resources", "each", one => Cell.Of(
            new Resources(1000 * (one.Cores ?? 0), (one.MemoryMib ?? 0) << 20, one.Gpus ?? 0))),
        new("walltimeMicros", "walltime", one => Cell.Of(one.Walltime ?? default), IsNumber: true),
        new("min", "min", one => Cell.Of(one.Min ?? 0), IsNumber: true),
        new("max", "max", one => Cell.Of(one.Max ?? 0), IsNumber: true),
        new("idleMicros", "idle", one => Cell.Of(one.Idle ?? default), IsNumber: true),
        new("with", "with", one => Cell.Of(one.With)),
        new("exclude", groups.Any(one => one.Exclude is [_, ..]) ? "exclude" : "", one => Cell.Of(one.Exclude)));

    private Command Create(CommandBinder binder, string verb, string description)
    {
        Command command = new(verb, description) { _name };
        Option[] options = verb == "remove" ? [] :
        [
            _cores, _memory, _gpus, _nodes, _max, _min, _walltime, _idle, _with, _exclude, _by, _launcher, _owner,
            _secrets, _kept,
        ];
        Array.ForEach(options, command.Add);
        return binder.Bind(command, Read, async (change, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            (WorkerGroupSettings group, IReadOnlyList<string> notes) =
                await client.Workers.ChangeGroupAsync(verb, change, cancellationToken);
            Report report = verb == "remove" ? new Report().Field("removed", "removed", group.Name)
                : new Report().Table("settings", "", GridOf([group]));
            context.Output.Write(report.WithQuiet(group.Name));
            context.Terminal.WriteMessage(notes);
            return ExitCode.Done;
        });
    }

    private WorkerGroupSettings Read(ParseResult parsed)
    {
        int? Count(Option<string?> option) => NumberIn(parsed, option, 0, 10_000);
        string[] with = parsed.GetValue(_with) ?? [];
        return !with.All(option => option.IndexOf('=') > 0)
            ? throw new FormatException("--with takes KEY=VALUE, such as partition=gpu or exclusive=true.")
            : new WorkerGroupSettings(
                parsed.GetRequiredValue(_name), parsed.GetValue(_by), Count(_cores), MemoryIn(parsed), Count(_gpus),
                Count(_nodes), Count(_min), Count(_max), WalltimeIn(parsed), DurationIn(parsed, _idle), with,
                parsed.GetValue(_launcher), parsed.GetValue(_owner), parsed.GetValue(_secrets), parsed.GetValue(_kept),
                parsed.GetValue(_exclude));
    }

    // Slurm's 30 and 30:00 are minutes, but other batch systems read them differently.
    private TimeSpan? WalltimeIn(ParseResult parsed) => parsed.GetValue(_walltime) is not { } text ? null
        : DurationParser.Read(text) ?? throw new FormatException("--walltime needs a unit, as in 30m, 4h or 2d.");

    private long? MemoryIn(ParseResult parsed) => parsed.GetValue(_memory) is not { } text ? null
        : Sdk.Authoring.NeedsDraft.BytesOf(text) is (0 or >= 1 << 20) and long bytes ? bytes >> 20
        : throw new FormatException("--memory needs a size with its unit, such as 64GiB.");
}
