using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Polly;
using RocketAspire.ServiceDefaults;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class ServiceDefaultsSnippets
{
    public static void Add(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.AddServiceDefaults();
        builder.AddRocketMQProducer("rocketmq");

        var app = builder.Build();
        app.MapDefaultEndpoints();
    }

    public static void UsePipeline(WebApplicationBuilder builder)
    {
        builder.AddServiceDefaults();
        builder.Services.AddKeyedSingleton("rocketmq-send", new ResiliencePipelineBuilder().AddTimeout(TimeSpan.FromSeconds(5)).Build());
    }
}
