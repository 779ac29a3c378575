using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Converts hooks to activities, one for each event.</summary>
internal sealed class HookPlanner(ImportContext context, WorkflowScope scope)
{
    private static readonly Resources s_needs = new(MilliCores: 100);

    private static readonly (HookEvents Flag, HookEvent Event, string Name)[] s_events =
    [
        (HookEvents.Start, HookEvent.Start, "start"),
        (HookEvents.Success, HookEvent.Success, "success"),
        (HookEvents.Error, HookEvent.Failure, "error"),
    ];

    /// <summary>The hooks that have one of these events, without their other events.</summary>
    internal static Hook[] Select(IEnumerable<Hook> hooks, HookEvents events) =>
        [.. hooks.Where(hook => (hook.On & events) != 0).Select(hook => hook with { On = hook.On & events })];

    /// <summary>Adds hooks of an activity or, without a target, of the campaign.</summary>
    internal void Add(IEnumerable<Hook> hooks, string? target)
    {
        foreach ((int index, Hook hook) in hooks.Index())
        {
            foreach ((_, HookEvent on, string name) in s_events.Where(one => hook.On.HasFlag(one.Flag)))
            {
                Dictionary<string, string> environment = new() { ["PEGASUS_EVENT"] = name };
                if (on != HookEvent.Start)
                {
                    environment["PEGASUS_STATUS"] = on == HookEvent.Success ? "0" : "1";
                }

                if (target is not null)
                {
                    environment["PEGASUS_JOBID"] = target;
                }

                string wanted = $"on_{name}{(index > 0 ? index + 1 : "")}_{target ?? "workflow"}";
                context.Activities.Specs.Add(WithCommand(hook, new ActivitySpec
                {
                    Name = context.Activities.Reserve(wanted, hook.At),
                    Plugin = "shell",
                    Environment = environment,
                    Resources = s_needs,
                    Placement = context.Options.Sites.GetValueOrDefault(PhysicalFile.LocalSite, Placement.Anywhere),
                    Hook = new ActivityHook(on, target),
                }));
            }
        }
    }

    // Pegasus runs hooks on the submit host, so a script in the workflow's folder has to travel.
    private ActivitySpec WithCommand(Hook hook, ActivitySpec activity)
    {
        string program = hook.Command[0];
        string folder = Path.GetDirectoryName(scope.Ancestry.Last().File)!;
        if (program.Contains('/') && SourceResolver.PathOf(new("", program, folder)) is { } path
            && RefPath.IsWithin(path, folder)
            && WorkflowReader.Normalize(Path.GetFileName(path)) is { } name
            && context.Files.Add(path, name, out _) is { } script)
        {
            activity =
                activity with { Inputs = [new ActivityInput(script with { Digest = null }, name, Executable: true)] };
            program = "./" + name;
        }

        return new JobCommand(program, JobArguments.Exactly([.. hook.Command.Skip(1)])).ApplyTo(activity);
    }
}
