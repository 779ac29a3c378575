using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swarm.Dashboard.Display;

/// <summary>Renders a Razor component to text. Razor encodes every value, so user text never becomes markup.</summary>
internal static class Html
{
    private static readonly ServiceProvider s_services = new ServiceCollection().BuildServiceProvider();

    /// <summary>Renders a component whose only parameter is called <c>Model</c>.</summary>
    internal static async Task<string> RenderAsync<TComponent>(object model)
        where TComponent : IComponent
    {
        await using HtmlRenderer renderer = new(s_services, NullLoggerFactory.Instance);
        ParameterView parameters = ParameterView.FromDictionary(new Dictionary<string, object?> { ["Model"] = model });
        return await renderer.Dispatcher.InvokeAsync(
            async () => (await renderer.RenderComponentAsync<TComponent>(parameters)).ToHtmlString());
    }

    /// <summary>Renders a component that is a whole HTML document.</summary>
    internal static async Task<string> RenderDocumentAsync<TComponent>(object model)
        where TComponent : IComponent => "<!DOCTYPE html>\n" + await RenderAsync<TComponent>(model);
}
