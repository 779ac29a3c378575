using System.Text;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Tests;
using Process = System.Diagnostics.Process;

namespace Swarm.TestCampaign;

/// <summary>Builds a described campaign with the public SDK.</summary>
internal sealed class CampaignBuilder(CampaignDescription description)
{
    private readonly Dictionary<string, Activity> _activities = [];
    private readonly bool _usesSite =
        description.Steps.SelectMany(step => step.Flatten()).Any(step => step.Tag == Step.Site);

    internal Campaign Build()
    {
        Campaign campaign = new("described");
        AddAll(campaign, description.Steps, "", null);
        return campaign;
    }

    private Activity AddAll(Campaign scope, IReadOnlyList<Step> steps, string item, Output? itemData)
    {
        foreach (Step step in steps)
        {
            _activities[step.Name] = Configure(Add(scope, step, item, itemData), step);
        }

        return _activities[steps[^1].Name];
    }

    private Activity Add(Campaign scope, Step step, string item, Output? itemData)
    {
        Output OutputOf(StepInput input)
        {
            Output all = input.From == StepInput.Item ? itemData! : _activities[input.From].Output;
            return input.Path.Length == 0 ? all : all[input.Path];
        }

        Input InputOf(StepInput input, int index)
        {
            Input data = input.From == StepInput.Bundle ? new Input(input.Path) : OutputOf(input);
            data = (input == StepInput.TriggerFile ? Trigger.File : data).As($"in/{index}");
            data = step.HasSurvivors ? data.IfCompleted() : data;
            return step.HasWritableInputs ? data.Writable() : data;
        }

        Activity Program(Activity activity) => activity
            .Env("OUTSIDE", description.Outside).Reads([.. step.Reads.Select(InputOf)]).Writes([.. step.Writes]);

        return step.Kind switch
        {
            StepKind.Bash when step.IsFunction => Program(Call(scope, step, item)),
            StepKind.Bash => Program(scope.Step(step.Name).Bash($"ITEM={item}\n{step.Command:raw}")),
            StepKind.Run => Program(scope.Step(step.Name).Run(step.Command)),
            StepKind.Map => Program(scope.Step(step.Name)
                .Run("bash", "-euo", "pipefail", "-c", "ITEM=$0; eval \"$SCRIPT\"", "{item}"))
                .By("map").Env("SCRIPT", step.Command).ForEach("item", Enumerable.Range(1, step.Count)),
            StepKind.Transfer => scope.Transfer(step.Name, OutputOf(step.Reads[0]), step.Writes[0]),
            StepKind.Approval => scope.Approval(step.Name),
            StepKind.ForEachLine => scope.ForEachLine(
                step.Name, OutputOf(step.Reads[0]), (body, line) => AddAll(body, step.Body, line.Text, null)),
            StepKind.ForEachFile => scope.ForEachFile(
                step.Name, OutputOf(step.Reads[0]), (body, file) => AddAll(body, step.Body, file.Name, file.Content)),
            StepKind.If => scope.StoredIf(
                step.Name,
                OutputOf(step.Reads[0]),
                body => AddAll(body, step.Body, "", null),
                step.Otherwise.Count == 0 ? null : body => AddAll(body, step.Otherwise, "", null)),
            StepKind.Repeat => scope.StoredRepeat(
                step.Name,
                _activities[step.Reads[0].From],
                step.Count,
                (body, round) => AddAll(body, step.Body, round.Number, round.Previous).Output["done"]),
            StepKind.Expand => Expand(scope, step, OutputOf(step.Reads[0])),
            _ => throw new FormatException($"there is no kind of step '{step.Kind}'"),
        };
    }

    // The activity that writes the file is named like a generator, so the reference does not expect it.
    private Activity Expand(Campaign scope, Step step, Output source)
    {
        Campaign inner = new("inner");
        string json = inner.ToSubCampaign(AddAll(inner, step.Body, "", null).Output);
        Activity plan = scope.Step($"{step.Name}.expand.plan").Bash("base64 -d <<< $PLAN > plan")
            .Env("PLAN", Convert.ToBase64String(Encoding.UTF8.GetBytes(json))).Reads(source).Writes("plan")
            .StayAtSite();
        IEnumerable<string> outer = step.Body.SelectMany(one => one.Reads).Select(input => input.From)
            .Except(step.Body.Select(one => one.Name));
        return scope.Expand(step.Name, plan.Output["plan"], new ExpansionBounds { Plugins = ["shell", "slurm"] })
            .After([.. outer.Select(name => _activities[name])]);
    }

    private Activity Configure(Activity activity, Step step)
    {
        activity.After([.. step.After.Select(name => _activities[name])]);
        if (step.Retries > 0)
        {
            activity.Retry(step.Retries);
        }

        if (step.IsRepeatable)
        {
            activity.Repeatable();
        }

        if (step.IsIntermediate)
        {
            activity.Intermediate();
        }

        if (step.SavedIn is { } folder)
        {
            activity.InStep("saving").SavesIn(folder);
        }

        if (step.Copies > 0)
        {
            activity.Copies(step.Copies);
        }

        if (step.IsBatchJob)
        {
            activity.By("slurm");
        }

        if (step.IsInOrder)
        {
            activity.InOrder();
        }

        if (step.IsKeyed)
        {
            activity.Keyed();
        }

        if (step is { HasSurvivors: true, Body.Count: > 0 })
        {
            activity.Survivors();
        }

        if (step.Tag is { } tag)
        {
            activity.On(tag == Step.Site ? $"site:{tag}" : $"tag:{tag}");
        }

        // Results of another site are not reused, so the scheduler must not choose what runs there.
        if (_usesSite && step is { Tag: not Step.Site, Body.Count: 0 })
        {
            activity.StayAtSite();
        }

        if (step.Checkpoint is { } path)
        {
            activity.Checkpoint(path);
        }

        if (step.Hook is { } on)
        {
            activity.AsHook(on, step.HookOf is null ? null : _activities[step.HookOf]);
        }

        return activity;
    }

    private static Activity Call(Campaign scope, Step step, string item)
    {
        string script = step.Command;
        return scope.Step(step.Name).Call(() =>
        {
            using Process bash = Process.Start("bash", ["-euo", "pipefail", "-c", $"ITEM=$0\n{script}", item]);
            bash.WaitForExit();
            _ = bash.ExitCode == 0 ? 0 : throw new InvalidOperationException($"exit code {bash.ExitCode}");
        });
    }
}
