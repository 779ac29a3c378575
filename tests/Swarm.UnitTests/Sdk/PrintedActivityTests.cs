using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>An activity in the braces of a plain command stays its name, and dispatch warns of that.</summary>
public sealed class PrintedActivityTests
{
    private readonly Campaign _campaign = new("c");
    private readonly Activity _sort;

    public PrintedActivityTests() => _sort = _campaign.Step("sort").Bash($"sort > {StepFile.Out("x")}");

    [Fact]
    public async Task The_command_is_unchanged_and_the_warning_names_the_remedies()
    {
        _campaign.Bash("use", $"cat {_sort}");

        FrozenCampaign frozen = await _campaign.FreezeAsync(default);

        Assert.Equal([$"{Campaign.StrictMode}cat sort"], frozen.Graph.Activities[1].Arguments);
        Assert.Empty(frozen.Graph.Activities[1].Inputs);
        Assert.Equal(
            "the command of 'use' has the activity 'sort' in braces, which gives only its name there; write the "
            + "command as a step, c.Step(name).Bash($\"…\"), where that reads the files, or write {activity.Name} for "
            + "the name",
            Assert.Single(frozen.Warnings));
    }

    [Fact]
    public async Task It_is_found_in_a_line_in_a_body_and_beside_its_use_in_a_name()
    {
        _campaign.Shell($"use-{_sort}", $"cat {_sort}/x");
        _campaign.ForEachLine("each", _sort.Output["x"], (body, _) => body.Bash("inner", $"cat {_sort}"));

        Assert.Equal(["use-sort", "inner"], await WarnedAsync());
    }

    [Fact]
    public async Task A_list_is_found_by_the_name_of_its_type()
    {
        Activity[] array = [_sort];
        _campaign.Bash("array", $"cat {array}");
        _campaign.Bash("list", $"cat {array.ToList()}");
        _campaign.Bash("query", $"cat {array.Select(one => one.Output)}");

        Assert.Equal(["array", "list", "query"], await WarnedAsync());
    }

    [Fact]
    public async Task Names_outputs_and_steps_get_no_warning()
    {
        _campaign.Bash($"after-{_sort}", "sort x");
        _campaign.Bash("name", $"echo {_sort.Name}");
        _campaign.Bash("file", $"touch {_sort}.txt");
        _campaign.Bash("output", $"sort {_sort.Output}");
        _campaign.Step("step", _sort).Bash($"cat {_sort} > {StepFile.Out($"{_sort}.txt")}");

        Assert.Empty(await WarnedAsync());
    }

    private async Task<IEnumerable<string>> WarnedAsync() =>
        (await _campaign.FreezeAsync(default)).Warnings.Select(warning => warning.Split('\'')[1]);
}
