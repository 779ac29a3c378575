using System.Reflection;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Sdk.Settings;

/// <summary>No place drops a setting of an activity silently.</summary>
public sealed class SettingTableTests
{
    private readonly SettingTrial _trial = new();

    public static TheoryData<string> Names => [.. SettingTable.Rows.Select(row => row.Name)];

    [Fact]
    public void Every_setting_of_the_SDK_has_a_row()
    {
        IEnumerable<string> methods =
            from type in new[] { typeof(Activity), typeof(Input) }
            from method in type.GetMethods(BindingFlags.Public | BindingFlags.Instance)
            where method.ReturnType == type
            select $"{method.Name}/{method.GetParameters().Length}";

        Assert.Equal(
            methods.Distinct().Order(), SettingTable.Rows.Select(row => row.Name.Split(' ')[0]).Distinct().Order());
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_place_honors_a_setting_or_objects_at_dispatch(string name)
    {
        Setting setting = SettingTable.Named(name);
        string cells = "";

        foreach (Place place in Enum.GetValues<Place>())
        {
            cells += await ObserveAsync(place, setting);
        }

        Assert.Equal(setting.Cells, cells);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_program_or_Python_script_of_a_step_has_the_same_cells(bool isPython)
    {
        StepFile output = StepFile.Out("out");
        SettingTrial steps = new()
        {
            Create = (scope, name) => isPython
                ? scope.Step(name).Python("https://example.org/s.py", output) : scope.Step(name).Run("tool", output),
        };
        List<string> different = [];

        // The Python plugin has an option 'module' of its own, which EnvironmentTests covers.
        foreach (Setting setting in SettingTable.Rows.Where(row => !isPython || row.Name != "With/2 module"))
        {
            foreach (Place place in Enum.GetValues<Place>())
            {
                if (await ObserveAsync(place, setting, steps) is var cell && cell != setting.At(place))
                {
                    different.Add($"{setting.Name} at {place} is {cell}");
                }
            }
        }

        Assert.True(different.Count == 0, string.Join('\n', different));
    }

    [Fact]
    public async Task Without_a_setting_every_place_accepts_the_activity_and_no_row_finds_one()
    {
        foreach (Place place in Enum.GetValues<Place>())
        {
            (CampaignGraph graph, string[] warnings) = await _trial.DispatchAsync(place, null);
            ActivitySpec[] run = SettingTrial.RunBy(place, graph);

            Assert.Empty(warnings);
            Assert.Empty(SettingTable.Rows.Where(row => row.At(place) != Setting.Refused && run.Any(row.IsIn))
                .Select(row => $"{row.Name} at {place}"));
        }
    }

    [Fact]
    public async Task An_activity_that_can_run_here_leaves_only_if_the_other_site_honors_its_settings()
    {
        foreach (Setting setting in SettingTable.Rows.Where(row => row.At(Place.Plain) == Setting.Honored))
        {
            (CampaignGraph graph, _) = await _trial.DispatchAsync(Place.Plain, setting);

            Assert.Equal(
                (setting.Name, setting.At(Place.Site) is Setting.Honored or Setting.AtHome),
                (setting.Name, _trial.MayLeave(graph)));
        }
    }

    [Fact]
    public async Task A_site_that_would_drop_settings_gets_no_work()
    {
        SettingTrial older = new(siteProtocol: 19);

        Assert.False(older.MayLeave((await older.DispatchAsync(Place.Plain, null)).Graph));
        Assert.Contains(
            "upgrade all agents there",
            (await Assert.ThrowsAsync<CampaignInvalidException>(() => older.DispatchAsync(Place.Site, null))).Message);
    }

    [Fact]
    public void The_tests_that_run_an_honored_setting_exist()
    {
        SourceFile[] tests = [.. SourceTree.Repository.CSharp("tests")];

        Assert.All(SettingTable.Runs, run =>
        {
            Assert.Equal(Setting.Honored, SettingTable.Named(run.Setting).At(run.Place));
            Assert.Contains(tests, file => file.Text.Contains($" {run.Test}(", StringComparison.Ordinal));
        });
    }

    // A question mark is a setting that is dropped, or a refusal without a remedy.
    private async Task<char> ObserveAsync(Place place, Setting setting, SettingTrial? trial = null)
    {
        try
        {
            (CampaignGraph graph, string[] warnings) = await (trial ?? _trial).DispatchAsync(place, setting);
            if (warnings.Length > 0)
            {
                return Setting.Warned;
            }

            if (SettingTrial.RunBy(place, graph).Any(setting.IsIn))
            {
                return Setting.Honored;
            }

            return place == Place.Site && SettingTrial.RunBy(Place.Plain, graph).Any(setting.IsIn)
                ? Setting.AtHome : '?';
        }
        catch (CampaignInvalidException refusal)
        {
            // A plugin writes its remedy after a colon or a semicolon.
            return refusal.Problems.All(problem => problem.Remedy.Length > 0 || problem.What.AsSpan().ContainsAny(":;"))
                ? Setting.Refused : '?';
        }
    }
}
