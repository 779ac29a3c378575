using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Converts hooks to activities, one for each event.</summary>
internal sealed class HookPlanner(ImportContext context, WorkflowScope scope)
{
    /// <summary>Where an installation of Pegasus has the hook that sends mail.</summary>
    internal const string MailProgram = "/share/pegasus/notification/email";

    private static readonly Resources s_needs = new(MilliCores: 100);

    private static readonly (HookEvents Flag, HookEvent Event, string Name)[] s_events =
    [
        (HookEvents.Start, HookEvent.Start, "start"),
        (HookEvents.Success, HookEvent.Success, "success"),
        (HookEvents.Error, HookEvent.Failure, "error"),
    ];

    private string Folder => Path.GetDirectoryName(scope.Ancestry.Last().File)!;

    /// <summary>The hooks that have one of these events, without their other events.</summary>
    internal static Hook[] Select(IEnumerable<Hook> hooks, HookEvents events) =>
        [.. hooks.Where(hook => (hook.On & events) != 0).Select(hook => hook with { On = hook.On & events })];

    /// <summary>Adds hooks of an activity or, without a target, of the campaign.</summary>
    internal void Add(IEnumerable<Hook> hooks, string? target)
    {
        foreach ((int index, Hook hook) in hooks.Index())
        {
            WarnOfMissingProgram(hook);
            foreach ((_, HookEvent on, string name) in s_events.Where(one => hook.On.HasFlag(one.Flag)))
            {
                string wanted = $"on_{name}{(index > 0 ? index + 1 : "")}_{target ?? "workflow"}";
                context.Activities.Specs.Add(WithCommand(hook, new ActivitySpec
                {
                    Name = context.Activities.Reserve(wanted, hook.At),
                    Plugin = "shell",
                    Environment = VariablesOf(on, name, target),
                    Resources = s_needs,
                    Placement = context.Options.Sites.GetValueOrDefault(PhysicalFile.LocalSite, Placement.Anywhere),
                    Hook = new ActivityHook(on, target),
                }));
            }
        }
    }

    // PegasusHookTime adds the time of the event when the hook runs.
    private Dictionary<string, string> VariablesOf(HookEvent on, string eventName, string? target)
    {
        PegasusOptions options = context.Options;
        (string Name, string? Value)[] variables =
        [
            (PegasusHookTime.EventVariable, eventName),
            ("PEGASUS_STATUS", on switch { HookEvent.Start => null, HookEvent.Success => "0", _ => "1" }),
            ("PEGASUS_JOBID", target ?? options.Uuid),
            ("PEGASUS_WFID", scope.Workflow.Name + "-0"),
            ("PEGASUS_WF_UUID", options.Uuid),
            ("PEGASUS_SUBMIT_DIR", options.SubmitFolder ?? (context.IsGenerated ? null : Folder)),
            ("PEGASUS_STDOUT", target is null ? options.WorkflowLog : null),
        ];
        return variables.Where(one => one.Value is not null).ToDictionary(one => one.Name, one => one.Value!);
    }

    private static bool SendsMail(string path) => path.EndsWith(MailProgram, StringComparison.Ordinal);

    private string? PathOf(Hook hook) =>
        hook.Command[0].Contains('/') ? SourceResolver.PathOf(new("", hook.Command[0], Folder)) : null;

    // A failed hook does not fail the workflow, so its user would wait for a notification in vain.
    private void WarnOfMissingProgram(Hook hook)
    {
        if (context.IsGenerated || hook.On == default || PathOf(hook) is not { } path)
        {
            return;
        }

        if (!File.Exists(path))
        {
            context.Diagnostics.Caution(
                hook.At,
                $"the hook's program {Diagnostics.Quote(path)} is not on this machine; " + (SendsMail(path)
                    ? "run 'swarm pegasus setup DIR', and name the one below DIR"
                    : "correct the path, or install it on the agents"));
        }
        else if (SendsMail(path) && !context.Options.HasSendmail
            && !context.Options.Sites.ContainsKey(PhysicalFile.LocalSite))
        {
            context.Diagnostics.Caution(
                hook.At,
                "the mail hook needs sendmail, which is not on this machine; set the property "
                + $"{SiteSelector.MappingPrefix}{PhysicalFile.LocalSite} to an agent that has it");
        }
    }

    // Pegasus runs hooks on the submit host, so its mail hook and a script in the workflow's folder have to travel.
    private ActivitySpec WithCommand(Hook hook, ActivitySpec activity)
    {
        string program = hook.Command[0];
        if (PathOf(hook) is { } path && (RefPath.IsWithin(path, Folder) || SendsMail(path))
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
