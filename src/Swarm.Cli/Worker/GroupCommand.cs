using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;
using static Swarm.Cli.Worker.StartOptions;
using V1 = Swarm.Protocol.V1;
using Verb = Swarm.Protocol.V1.ChangeWorkerGroupRequest.Types.Verb;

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

    internal static Grid GridOf(IReadOnlyList<V1.WorkerGroupSettings> groups) => Grid.Of(
        groups,
        new Column<V1.WorkerGroupSettings>("group", "group", one => Cell.Of(one.Name)),
        new("by", "by", one => Cell.Of(one.By)),
        new("nodes", "nodes", one => Cell.Of(one.Nodes), IsNumber: true),
        new("resources", "each", one => Cell.Of(new Resources(1000 * one.Cores, one.MemoryMib << 20, one.Gpus))),
        new("walltimeMicros", "walltime", one => Cell.Of(CampaignMapper.Span(one.WalltimeMicros)), IsNumber: true),
        new("min", "min", one => Cell.Of(one.Min), IsNumber: true),
        new("max", "max", one => Cell.Of(one.Max), IsNumber: true),
        new("idleMicros", "idle", one => Cell.Of(CampaignMapper.Span(one.IdleMicros)), IsNumber: true),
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
            V1.ChangeWorkerGroupRequest request =
                new() { Verb = Enum.Parse<Verb>(verb, ignoreCase: true), Settings = change };
            V1.ChangeWorkerGroupReply reply = await client.Connection
                .CallAsync((c, r, o) => c.ChangeWorkerGroupAsync(r, o), request, limit: null, cancellationToken);
            V1.WorkerGroupSettings group = reply.Settings;
            Report report = verb == "remove" ? new Report().Field("removed", "removed", group.Name)
                : new Report().Table("settings", "", GridOf([group]));
            context.Output.Write(report.WithQuiet(group.Name));
            context.Terminal.WriteMessage(reply.Notes);
            return ExitCode.Done;
        });
    }

    private V1.WorkerGroupSettings Read(ParseResult parsed)
    {
        int? Count(Option<string?> option) => NumberIn(parsed, option, 0, 10_000);
        string[] with = parsed.GetValue(_with) ?? [];
        if (!with.All(option => option.IndexOf('=') > 0))
        {
            throw new FormatException("--with takes KEY=VALUE, such as partition=gpu or exclusive=true.");
        }

        // A field that is not set keeps its value.
        V1.WorkerGroupSettings change = new() { Name = parsed.GetRequiredValue(_name), With = { with } };
        IfGiven(parsed.GetValue(_by), value => change.By = value);
        IfGiven(Count(_cores), value => change.Cores = value);
        IfGiven(MemoryIn(parsed), value => change.MemoryMib = value);
        IfGiven(Count(_gpus), value => change.Gpus = value);
        IfGiven(Count(_nodes), value => change.Nodes = value);
        IfGiven(Count(_min), value => change.Min = value);
        IfGiven(Count(_max), value => change.Max = value);
        IfGiven(WalltimeIn(parsed), value => change.WalltimeMicros = (long)value.TotalMicroseconds);
        IfGiven(DurationIn(parsed, _idle), value => change.IdleMicros = (long)value.TotalMicroseconds);
        IfGiven(parsed.GetValue(_launcher), value => change.Launcher = value);
        IfGiven(parsed.GetValue(_owner), value => change.Owner = value);
        IfGiven(parsed.GetValue(_secrets), value => change.Secrets = value);
        IfGiven(parsed.GetValue(_kept), value => change.KeptData = value);
        IfGiven(parsed.GetValue(_exclude), value => change.Exclude = value);
        return change;
    }

    private static void IfGiven(string? text, Action<string> assign)
    {
        if (text is not null)
        {
            assign(text);
        }
    }

    private static void IfGiven<T>(T? value, Action<T> assign)
        where T : struct
    {
        if (value is { } given)
        {
            assign(given);
        }
    }

    // Slurm's 30 and 30:00 are minutes, but other batch systems read them differently.
    private TimeSpan? WalltimeIn(ParseResult parsed) => parsed.GetValue(_walltime) is not { } text ? null
        : DurationParser.Read(text) ?? throw new FormatException("--walltime needs a unit, as in 30m, 4h or 2d.");

    private long? MemoryIn(ParseResult parsed) => parsed.GetValue(_memory) is not { } text ? null
        : Sdk.Authoring.NeedsDraft.BytesOf(text) is (0 or >= 1 << 20) and long bytes ? bytes >> 20
        : throw new FormatException("--memory needs a size with its unit, such as 64GiB.");
}
